"""init.py ADDRESS MACHINES UNIT...: stands in for systemd, with the signals, restarts and timeouts of the packaged units.

A unit runs while /run/units/NAME.wanted exists, unless the machine's folder has the file broken-NAME.
"""

import os
import select
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

HOME = Path.cwd()
SCRIPTS = Path(__file__).parent
CHECKOUT = SCRIPTS.parents[4]
STATE = Path("/run/units")
CLIENT_RULES = {"Restart": "always", "RestartSec": "1s", "TimeoutStopSec": "10s"}


def seconds(text):
    number = text.rstrip("mins")
    return float(number) * {"ms": 0.001, "s": 1, "min": 60}[text[len(number) :]]


class Unit:
    def __init__(self, name, command):
        self.name, self.command = name, command
        self.wanted, self.restart, self.pid = (STATE / f"{name}.{kind}" for kind in ("wanted", "restart", "pid"))
        file = CHECKOUT / "packaging" / "systemd" / f"{name}.service"
        lines = [line.split("=", 1) for line in file.read_text().splitlines() if "=" in line] if file.exists() else []
        self.rules = dict(lines) or CLIENT_RULES
        self.notices = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.notices.bind(f"{STATE}/{name}.notify")
        self.process = self.kill_at = None
        self.start_at = self.started = self.heard = self.watchdog = 0
        self.is_ready = False
        self.wanted.touch()

    def fileno(self):
        return self.notices.fileno()

    def say(self, text):
        print(time.strftime("%T", time.gmtime()), self.name, text, flush=True)

    def hear(self, now):
        for line in self.notices.recv(65536).decode(errors="replace").splitlines():
            if line in ("READY=1", "WATCHDOG=1"):
                self.heard = now
                self.is_ready |= line == "READY=1"
            elif line.startswith("WATCHDOG_USEC="):
                self.watchdog = int(line.partition("=")[2]) / 1e6

    def start(self, now):
        self.watchdog = seconds(self.rules.get("WatchdogSec", "0s"))
        environment = dict(os.environ, CLUSTER_UNIT=f"{self.name}.service")
        if self.watchdog:
            environment.update(NOTIFY_SOCKET=self.notices.getsockname(), WATCHDOG_USEC=f"{self.watchdog * 1e6:.0f}")
        with open(f"{self.name}.log", "ab") as log:
            self.process = subprocess.Popen(
                self.command, stdout=log, stderr=log, env=environment, start_new_session=self.rules is CLIENT_RULES
            )
        self.pid.write_text(f"{self.process.pid}")
        self.started = self.heard = now
        self.is_ready = self.rules.get("Type") != "notify"
        self.say("starts")

    def stop(self, now, rule):
        self.process.send_signal(signal.Signals[self.rules.get(rule, "SIGTERM")])
        self.process.send_signal(signal.SIGCONT)
        self.kill_at = now + seconds(self.rules["TimeoutStopSec"])
        self.say("is told to stop")

    def reap(self, now):
        code = self.process.returncode
        self.say(f"exits with {code}")
        if self.kill_at is None:
            is_done = code == 0 and self.rules["Restart"] != "always"
            if is_done or f"{code}" in self.rules.get("RestartPreventExitStatus", "").split():
                self.wanted.unlink(missing_ok=True)
            is_urgent = "restart-after-crash" in self.rules.get("ExecStopPost", "") and now - self.started > 2
            self.start_at = now if is_urgent else now + seconds(self.rules["RestartSec"])
        self.process = self.kill_at = None
        self.pid.unlink()

    def step(self, now, earlier, later):
        if self.process is None:
            self.restart.unlink(missing_ok=True)
            waits = now < self.start_at or any(unit.process and not unit.is_ready for unit in earlier)
            if not waits and self.wanted.exists() and not (HOME / f"broken-{self.name}").exists():
                self.start(now)
        elif self.process.poll() is not None:
            self.reap(now)
        elif self.kill_at is not None:
            if now > self.kill_at:
                self.process.kill()
        elif self.is_ready and 0 < self.watchdog < now - self.heard:
            self.process.kill()
        elif not self.wanted.exists():
            if not any(unit.process and not unit.wanted.exists() for unit in later):
                self.stop(now, "KillSignal")
        elif self.restart.exists():
            self.stop(now, "RestartKillSignal")


def main(address, machines, *enabled):
    members = ["--membership-socket", f"{HOME}/run/members.sock"]
    locks = f"{HOME}/run/lockd.sock"
    client = [sys.executable, "-BS", SCRIPTS / "clients.py"]
    commands = {
        "clusterd": [HOME / "bin/clusterd", "--config", HOME / "clusterd.yaml"],
        "lockd": [HOME / "bin/lockd", *members, "--client-socket", locks, "--listen", address, "--space", "default"],
        "cluster-services": [HOME / "bin/clusterctl", "service", "supervise", *members, "-e", f"unix:{HOME}/run/api.sock"],
        "holder": client,
        "rivals": [*client, machines],
        "movers": [sys.executable, "-BS", SCRIPTS / "movers.py", machines],
    }
    os.environ.update(LOCKD_WAIT="forever", CLUSTER_LOCKD_SOCKET=locks, PYTHONPATH=f"{CHECKOUT}/api/Python", TMPDIR="/run")

    # The power switch starts a machine with SIGINT ignored, which the units would inherit.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    STATE.mkdir()
    units = [Unit(name, commands[name]) for name in enabled]
    owner = Path("/proc", os.environ["TORTURE_OWNER"])
    while owner.exists():
        for unit in select.select(units, [], [], 0.1)[0]:
            unit.hear(time.monotonic())
        for at, unit in enumerate(units):
            unit.step(time.monotonic(), units[:at], units[at + 1 :])

    # The torture was killed, and nobody will switch this machine off.
    Path("/run/service.wanted").unlink(missing_ok=True)
    for unit in units:
        if unit.process:
            unit.process.kill()


main(*sys.argv[1:])
