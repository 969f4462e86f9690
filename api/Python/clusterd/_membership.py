"""The cluster's nodes and events, from clusterd's REST API."""

import contextlib
import http.client
import json
import os
import ssl
import time
import urllib.parse
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from ._errors import EventsMissedError, RefusedError, UnavailableError
from ._wire import connect

_POLL_S = 10
_ANSWER_TIMEOUT_S = _POLL_S + 5
_PAUSE_S = 0.25


@dataclass(frozen=True)
class Node:
    name: str
    state: str
    """absent, up, down, fenced or left. A node that is down may still be running."""
    incarnation: int
    is_suspect: bool
    labels: Mapping[str, str]


@dataclass(frozen=True)
class Snapshot:
    position: str
    """The events after this position are those that the snapshot does not reflect."""
    has_quorum: bool
    """Without quorum the snapshot may be out of date."""
    nodes: tuple[Node, ...]


@dataclass(frozen=True)
class Event:
    position: str
    """The same on every node."""
    kind: str
    """For example node-down or node-fenced. Ignore kinds that you do not know."""
    subject: str
    """For example nodes/n3."""
    data: Mapping[str, Any]
    """The details, as EventData in openapi.json."""


class Membership:
    """Reads from one daemon. Threads may share the object, which has nothing to close."""

    def __init__(
        self,
        endpoint: str | None = None,
        *,
        token: str | None = None,
        tls: ssl.SSLContext | None = None,
        connect_timeout: float = 30,
    ):
        """`endpoint` is unix:PATH or a URL, by default that of clusterctl. A read is repeated for `connect_timeout` seconds."""
        self._endpoint = endpoint or os.environ.get("CLUSTER_ENDPOINT") or "unix:/run/cluster/api.sock"
        self._url = urllib.parse.urlsplit(self._endpoint)
        if not (self._url.path if self._url.scheme == "unix" else self._url.scheme in ("http", "https") and self._url.hostname):
            raise ValueError(f"the endpoint '{self._endpoint}' must be unix:PATH or an HTTP or HTTPS URL")
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self._tls = tls
        self._connect_timeout = connect_timeout

    def snapshot(self) -> Snapshot:
        """The nodes as this daemon knows them. Raises UnavailableError or RefusedError."""
        cluster = self._get("/v1/cluster")
        nodes = (
            Node(each["name"], each["state"], each["incarnation"], each.get("suspect") is not None, each.get("labels", {}))
            for each in cluster["nodes"]
        )
        return Snapshot(cluster["position"], cluster["quorum"]["quorate"], tuple(nodes))

    def events(self, after: str | None = None) -> Iterator[Event]:
        """All events after a position, or after this call: in order, without gap or repeat, and without end.

        It goes on through a restart of the daemon. Raises EventsMissedError, UnavailableError or RefusedError.
        """
        return self._follow(after or self.snapshot().position)

    def _follow(self, after: str) -> Iterator[Event]:
        while True:
            page = self._get("/v1/events?" + urllib.parse.urlencode({"after": after, "wait": f"{_POLL_S}s"}))
            for each in page["events"]:
                yield Event(each["id"], each["type"].removeprefix("cluster."), each["subject"], each["data"])
            after = page["next"]

    def _get(self, path: str) -> Any:
        deadline = None
        while True:
            try:
                return self._get_once(path)
            except (PermissionError, ssl.SSLCertVerificationError) as error:
                raise RefusedError(f"cannot use clusterd at {self._endpoint}: {error}") from error
            except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
                deadline = deadline or time.monotonic() + self._connect_timeout
                if time.monotonic() >= deadline:
                    raise UnavailableError(f"cannot read from clusterd at {self._endpoint}: {error}") from error
            time.sleep(_PAUSE_S)

    def _get_once(self, path: str) -> Any:
        with contextlib.closing(self._connect()) as connection:
            connection.request("GET", path, headers=self._headers)
            answer = connection.getresponse()
            document = json.loads(answer.read())
        if answer.status == HTTPStatus.OK:
            return document
        problem = document.get("detail") or answer.reason
        if answer.status == HTTPStatus.GONE:
            raise EventsMissedError(problem)
        if answer.status == HTTPStatus.TOO_MANY_REQUESTS or answer.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise http.client.HTTPException(problem)
        raise RefusedError(problem)

    def _connect(self) -> http.client.HTTPConnection:
        if self._url.scheme == "https":
            return http.client.HTTPSConnection(self._url.netloc, timeout=_ANSWER_TIMEOUT_S, context=self._tls)
        connection = http.client.HTTPConnection(self._url.netloc or "localhost", timeout=_ANSWER_TIMEOUT_S)
        if self._url.scheme == "unix":
            connection.sock = connect(self._url.path, _ANSWER_TIMEOUT_S)
        return connection
