"""Reads documents from clusterd's REST API, in a thread or a coroutine."""

from __future__ import annotations

import asyncio
import contextlib
import http.client
import io
import json
import ssl
import time
import types
import urllib.parse
from http import HTTPStatus
from typing import Any, cast

from ._errors import EventsMissedError, RefusedError, UnavailableError
from ._wire import connect

POLL_S = 10
_ANSWER_TIMEOUT_S = POLL_S + 5
_PAUSE_S = 0.25


class Api:
    def __init__(self, endpoint: str, token: str | None, tls: ssl.SSLContext | None, connect_timeout: float) -> None:
        self._endpoint = endpoint
        self._url = url = urllib.parse.urlsplit(endpoint)
        if not (url.path if url.scheme == "unix" else url.scheme in ("http", "https") and url.hostname):
            raise ValueError(f"the endpoint '{endpoint}' must be unix:PATH or an HTTP or HTTPS URL")
        if token and not token.strip().isprintable():
            raise ValueError("the token must be one line of text")
        self._prefix = "" if url.scheme == "unix" else urllib.parse.quote(url.path.rstrip("/"), safe="/%:@+,;=")
        if f"{self._prefix}/".startswith(("/v1/", "/metrics/", "/healthz/")):
            self._prefix = ""  # Release 0.8.0 ignored the path, so programs may name one of the daemon's own.
        self._headers = {"Authorization": f"Bearer {token.strip()}"} if token else {}
        self._tls = tls
        self._connect_timeout = connect_timeout

    def get(self, path: str) -> Any:
        deadline = None
        while True:
            began = time.monotonic()
            try:
                with contextlib.closing(self._connect()) as connection:
                    connection.request("GET", self._prefix + path, headers=self._headers)
                    return self._document(connection.getresponse())
            except (OSError, http.client.HTTPException) as error:
                if isinstance(error, TimeoutError) and not error.errno and time.monotonic() < began + _ANSWER_TIMEOUT_S - 1:
                    raise  # It is too early for the timeout of the socket, so a signal handler has raised it.
                deadline = self._tolerate(error, deadline)
            time.sleep(_PAUSE_S)

    async def get_async(self, path: str) -> Any:
        deadline = None
        while True:
            # Before Python 3.12, wait_for can swallow a cancellation.
            exchange = asyncio.ensure_future(self._exchange(path))
            exchange.add_done_callback(lambda done: done.cancelled() or done.exception())
            try:
                await asyncio.wait([exchange], timeout=_ANSWER_TIMEOUT_S)
                if not exchange.done():
                    raise TimeoutError("timed out")
                return self._document(exchange.result())
            except (OSError, http.client.HTTPException) as error:
                deadline = self._tolerate(error, deadline)
            finally:
                exchange.cancel()
            await asyncio.sleep(_PAUSE_S)

    def _tolerate(self, error: Exception, deadline: float | None) -> float:
        if isinstance(error, (PermissionError, ssl.SSLCertVerificationError)):
            raise RefusedError(f"cannot use clusterd at {self._endpoint}: {error}") from error
        deadline = deadline or time.monotonic() + self._connect_timeout
        if time.monotonic() >= deadline:
            raise UnavailableError(f"cannot read from clusterd at {self._endpoint}: {str(error) or repr(error)}") from error
        return deadline

    def _document(self, answer: http.client.HTTPResponse) -> Any:
        try:
            document = json.loads(answer.read())
        except ValueError:
            document = None
        problem = f"{self._endpoint} answered {answer.status} {answer.reason}"
        if not isinstance(document, dict):
            problem += " without a document of clusterd; check the endpoint and any proxy"
        elif answer.status == HTTPStatus.OK:
            return document
        else:
            problem = document.get("detail") or problem
        if answer.status == HTTPStatus.GONE:
            raise EventsMissedError(problem)
        is_passing = answer.status in (HTTPStatus.OK, HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS)
        if is_passing or answer.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise http.client.HTTPException(problem)
        raise RefusedError(problem)

    def _connect(self) -> http.client.HTTPConnection:
        if self._url.scheme == "https":
            return http.client.HTTPSConnection(self._url.netloc, timeout=_ANSWER_TIMEOUT_S, context=self._tls)
        connection = http.client.HTTPConnection(self._url.netloc or "localhost", timeout=_ANSWER_TIMEOUT_S)
        if self._url.scheme == "unix":
            connection.sock = connect(self._url.path, _ANSWER_TIMEOUT_S)
        return connection

    async def _exchange(self, path: str) -> http.client.HTTPResponse:
        url = self._url
        if url.scheme == "unix":
            reader, writer = await asyncio.open_unix_connection(url.path)
        elif url.scheme == "https":
            reader, writer = await asyncio.open_connection(url.hostname, url.port or 443, ssl=self._tls or True)
        else:
            reader, writer = await asyncio.open_connection(url.hostname, url.port or 80)
        try:
            headers = {"Host": url.netloc or "localhost", "Connection": "close", **self._headers}
            lines = [f"GET {self._prefix}{path} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items()), "", ""]
            writer.write("\r\n".join(lines).encode())
            data = await reader.read()
        finally:
            writer.transport.abort()
        answer = http.client.HTTPResponse(cast(Any, types.SimpleNamespace(makefile=lambda _: io.BytesIO(data))))
        answer.begin()
        return answer
