"""The node service of CsiDriver, in a guest. It mounts the shared folder only where the volume is attached."""

import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

NODE = os.environ["NODE"]
SOCKET = Path("/var/lib/kubelet/plugins_registry/csi.sock")


def message(*texts):
    """Encodes short strings as the fields 1, 2 and so on."""
    return b"".join(bytes([number << 3 | 2, len(text)]) + text.encode() for number, text in enumerate(texts, 1))


def varint(stream):
    byte = next(stream)
    return byte if byte < 128 else byte - 128 + (varint(stream) << 7)


def field(request, number):
    """A string of a request, whose fields are all varints or have a length."""
    stream = iter(request)
    while True:
        tag, length = varint(stream), varint(stream)
        value = bytes(next(stream) for _ in range(length if tag & 7 == 2 else 0))
        if tag >> 3 == number:
            return value.decode()


def publish(request, context):
    if not Path(f"/host/attached-{NODE}").exists():
        context.abort(grpc.StatusCode.FAILED_PRECONDITION, f"the volume is not attached to {NODE}")
    target = Path(field(request, 4))
    target.mkdir(exist_ok=True)
    if not target.is_mount():
        subprocess.run(["mount", "--bind", "/host/shared", target], check=True)
    return b""


def unpublish(request, _):
    target = Path(field(request, 2))
    if target.is_mount():
        subprocess.run(["umount", target], check=True)
    if target.exists():
        target.rmdir()
    return b""


def service(name, **methods):
    handlers = {method: grpc.unary_unary_rpc_method_handler(call) for method, call in methods.items()}
    return grpc.method_handlers_generic_handler(name, handlers)


def main():
    registration = service(
        "pluginregistration.Registration",
        GetInfo=lambda *_: message("CSIPlugin", "csi.test", str(SOCKET), "1.0.0"),
        NotifyRegistrationStatus=lambda *_: b"",
    )
    node = service(
        "csi.v1.Node",
        NodeGetInfo=lambda *_: message(NODE),
        NodeGetCapabilities=lambda *_: b"",
        NodePublishVolume=publish,
        NodeUnpublishVolume=unpublish,
    )
    server = grpc.server(ThreadPoolExecutor(2), [registration, node])
    SOCKET.parent.mkdir(parents=True, exist_ok=True)
    server.add_insecure_port(f"unix:{SOCKET}")
    server.start()
    server.wait_for_termination()


if __name__ == "__main__":
    main()
