"""Hatchling hook that adds the static binary to the wheel.

SHARDSIM_WHEEL_BINARY names a prebuilt standalone binary. Without it, CMake compiles one.

Without access to PyPI, install Debian's python3-pandas, python3-hatchling, python3-pip and python3-venv. Then create
the environment with --system-site-packages, and run `pip install --no-build-isolation .` in it.
"""

import os
import subprocess
import sysconfig
from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


def compile_standalone_binary(root: Path) -> Path:
    for arguments in (["--preset", "package"], ["--build", "--preset", "package", "--target", "shardsim_standalone"]):
        try:
            subprocess.run(["cmake", *arguments], cwd=root, check=True)
        except (OSError, subprocess.CalledProcessError) as error:
            raise SystemExit(
                f"shardsim: the binary can't be compiled: {error}\n"
                "See docs/install.md; on Debian, `cmake/install_packages run` installs the libraries."
            ) from None
    return root / "build/package/standalone/shardsim"


class BinaryHook(BuildHookInterface):
    def initialize(self, version, build_data):
        if version == "editable":  # uses the checkout's ./shardsim
            return
        prebuilt = os.environ.get("SHARDSIM_WHEEL_BINARY")
        binary = Path(prebuilt).resolve() if prebuilt else compile_standalone_binary(Path(self.root))
        if not (binary.is_file() and os.access(binary, os.X_OK)):
            raise SystemExit(f"shardsim: {binary} is not an executable file")
        build_data["force_include"][str(binary)] = "shardsim/bin/shardsim"
        notices = Path(self.root, "build/notices.txt")
        notices.parent.mkdir(exist_ok=True)
        notices.write_bytes(subprocess.check_output([Path(self.root, "cmake/write_notices"), "command"]))
        build_data["force_include"][str(notices)] = "shardsim/bin/notices.txt"
        build_data["pure_python"] = False
        # The binary does not link Python, so one wheel serves all Python versions.
        build_data["tag"] = "py3-none-" + sysconfig.get_platform().replace("-", "_").replace(".", "_")
