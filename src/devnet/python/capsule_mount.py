"""Mounts a host's directory with the behaviour that was observed under Capsule 1.8.1.

    capsule_mount.py DIRECTORY MOUNT_POINT

It returns once the mount is ready, and serves until it is unmounted. It needs Debian's python3-fusepy.

A failed write is reported as done, but lengths and the free space are true at once. chown, chmod, utime
and link fail, and so does closing a deleted file. Locks succeed, but never reach the host. Only root has
access, and nothing executes.
"""

import contextlib
import errno
import os
import sys
from typing import Any, NoReturn

from fusepy import FUSE, FuseOSError, Operations


def _fields(result: object, prefix: str, names: str) -> dict[str, int]:
    return {prefix + name: getattr(result, prefix + name) for name in names.split()}


class CapsuleMount(Operations):
    """The file system's calls. Each method gets the path on the host."""

    use_ns = True
    # Without this operation, the kernel keeps locks to itself.
    lock = None

    mkdir = staticmethod(os.mkdir)
    open = staticmethod(os.open)
    rmdir = staticmethod(os.rmdir)
    unlink = staticmethod(os.unlink)

    def __init__(self, directory: str) -> None:
        self._directory = os.path.abspath(directory)

    def __call__(self, operation: str, path: str | None, *arguments: Any) -> Any:
        # A deleted file has no path, and the empty one does not exist either.
        return super().__call__(operation, self._directory + path if path else "", *arguments)

    def _refuse(self, *_: object) -> NoReturn:
        raise FuseOSError(errno.EOPNOTSUPP)

    chmod = chown = link = symlink = utimens = _refuse

    def getattr(self, path: str, _file: int | None = None) -> dict[str, int]:
        status = os.lstat(path)
        return _fields(status, "st_", "mode nlink size") | {"st_mtime": status.st_mtime_ns}

    def statfs(self, path: str) -> dict[str, int]:
        return _fields(os.statvfs(path), "f_", "bsize frsize blocks bfree bavail namemax")

    def readdir(self, path: str, _file: int) -> list[str]:
        return [".", "..", *os.listdir(path)]

    def create(self, path: str, mode: int) -> int:
        return os.open(path, os.O_RDWR | os.O_CREAT, mode)

    def rename(self, path: str, target: str) -> None:
        os.rename(path, self._directory + target)

    def truncate(self, path: str, length: int, _file: int | None = None) -> None:
        os.truncate(path, length)

    def read(self, _path: str, size: int, offset: int, file: int) -> bytes:
        return os.pread(file, size, offset)

    def write(self, _path: str, data: bytes, offset: int, file: int) -> int:
        with contextlib.suppress(OSError):
            os.pwrite(file, data, offset)
        return len(data)

    def fsync(self, _path: str, _data_only: int, file: int) -> None:
        os.fsync(file)

    def flush(self, path: str, _file: int) -> None:
        os.lstat(path)

    def release(self, _path: str, file: int) -> None:
        os.close(file)


if __name__ == "__main__":
    FUSE(
        CapsuleMount(sys.argv[1]),
        sys.argv[2],
        nothreads=True,
        noexec=True,
        hard_remove=True,
        big_writes=True,
        attr_timeout=0,
        entry_timeout=0,
    )
