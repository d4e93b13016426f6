"""Makes calls through grpcio's round-robin balancer. external.go describes the protocol."""

import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from queue import SimpleQueue
from threading import Lock

import grpc

DEADLINE_SECONDS = 5
OUTPUT = Lock()


def connect(ca_file: str, urls: list[str]) -> grpc.Channel:
    addresses = [url.partition("://")[2] for url in urls]
    target = "ipv4:" + ",".join(addresses)
    options: list[tuple[str, str | int]] = [
        ("grpc.lb_policy_name", "round_robin"),
        ("grpc.enable_http_proxy", 0),
    ]
    if not ca_file:
        return grpc.insecure_channel(target, options)
    options.append(("grpc.ssl_target_name_override", addresses[0]))
    credentials = grpc.ssl_channel_credentials(Path(ca_file).read_bytes())
    return grpc.secure_channel(target, credentials, options)


class Call:
    def __init__(self, name: str) -> None:
        self.name = name
        self.requests: SimpleQueue[bytes] = SimpleQueue()
        self.stream: grpc.RpcContext | None = None

    def run(self, channel: grpc.Channel, method: str, token: str = "") -> None:
        metadata = (("token", token),) if token else None
        requests = iter(self.requests.get, b"")
        try:
            if method.endswith("/Put"):
                put = channel.unary_unary(method, bytes, bytes.hex)
                self.report(put(next(requests), DEADLINE_SECONDS, metadata))
            else:
                start = channel.stream_stream(method, bytes, bytes.hex)
                self.stream = responses = start(requests, None, metadata)
                for response in responses:
                    self.report(response)
            self.report("!OK")
        except grpc.RpcError as error:
            self.report(f"!{error.code().name} {error.details()!r}")

    def report(self, text: str) -> None:
        with OUTPUT:
            print(self.name, text, flush=True)

    def cancel(self) -> None:
        if self.stream:
            self.stream.cancel()
        self.requests.put(b"")


def main() -> None:
    channel = connect(sys.argv[1], sys.argv[2:])
    calls: dict[str, Call] = {}
    with ThreadPoolExecutor(max_workers=1000) as pool:
        for line in sys.stdin:
            match line.split():
                case [name, "open", *arguments]:
                    calls[name] = Call(name)
                    pool.submit(calls[name].run, channel, *arguments)
                case [name, "send", message] if name in calls:
                    calls[name].requests.put(bytes.fromhex(message))
                case [name, "cancel"]:
                    calls.pop(name).cancel()


if __name__ == "__main__":
    main()
