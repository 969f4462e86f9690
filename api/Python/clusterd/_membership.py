"""The cluster's nodes and events, from clusterd's REST API."""

from __future__ import annotations

import os
import ssl
import urllib.parse
from collections.abc import AsyncIterator, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ._http import POLL_S, Api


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
        endpoint = endpoint or os.environ.get("CLUSTER_ENDPOINT") or "unix:/run/cluster/api.sock"
        self._api = Api(endpoint, token, tls, connect_timeout)

    def snapshot(self) -> Snapshot:
        """The nodes as this daemon knows them. Raises UnavailableError or RefusedError."""
        return _snapshot(self._api.get("/v1/cluster"))

    async def snapshot_async(self) -> Snapshot:
        """As `snapshot`, for a coroutine."""
        return _snapshot(await self._api.get_async("/v1/cluster"))

    def events(self, after: str | None = None) -> Iterator[Event]:
        """All events after a position, or after this call: in order, without gap or repeat, and without end.

        It goes on through a restart of the daemon. Raises EventsMissedError, UnavailableError or RefusedError.
        """
        return self._follow(after or self.snapshot().position)

    async def events_async(self, after: str | None = None) -> AsyncIterator[Event]:
        """As `events`, for `async for`. Without a position, it begins at its first step."""
        position = after or (await self.snapshot_async()).position
        while True:
            events, position = _page(await self._api.get_async(_events_path(position)))
            for event in events:
                yield event

    def _follow(self, after: str) -> Iterator[Event]:
        while True:
            events, after = _page(self._api.get(_events_path(after)))
            yield from events


def _snapshot(cluster: Any) -> Snapshot:
    nodes = (
        Node(each["name"], each["state"], each["incarnation"], each.get("suspect") is not None, each.get("labels", {}))
        for each in cluster["nodes"]
    )
    return Snapshot(cluster["position"], cluster["quorum"]["quorate"], tuple(nodes))


def _events_path(after: str) -> str:
    return "/v1/events?" + urllib.parse.urlencode({"after": after, "wait": f"{POLL_S}s"})


def _page(page: Any) -> tuple[list[Event], str]:
    events = [Event(each["id"], each["type"].removeprefix("cluster."), each["subject"], each["data"]) for each in page["events"]]
    return events, page["next"]
