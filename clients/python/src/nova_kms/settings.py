"""Reads the ``NOVA_KMS_CLIENT_*`` variables, which all clients of Nova KMS share."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import cast, get_args

from .capsule import Capsule
from .channel import PostQuantum, has_ml_kem
from .cluster import Cluster, Directory
from .ethereum import prefixed, read_address
from .fallback import Fallback
from .generations import MAX_GENERATION
from .held_grant import GrantSource, HeldGrant, pin_of
from .keys import CAPSULE_URL, AppKeys, CapsuleKeys, Keys
from .proxies import unquoted
from .registry import Registry
from .request import Way, node_url
from .transport import Http, check_url
from .variables import PREFIX, check_names

_NONE = "none"
# 'nova-kms dev' sets this instead of CLUSTER_KEY, which Capsule mode would refuse.
_DEV_PIN = "NOVA_KMS_DEV_CLUSTER_KEY"
_NUMBER = r"([0-9]+(?:\.[0-9]+)?)"
_DURATION = re.compile(rf"P(?:{_NUMBER}D)?(?:T(?:{_NUMBER}H)?(?:{_NUMBER}M)?(?:{_NUMBER}S)?)?")


class Settings:
    """The variables of one environment. Each error is a ValueError that names the variable."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        check_names(environment)
        self._environment = environment

    def timeout(self) -> float | None:
        """Returns the seconds that a call may take, if they are set."""
        return self._optional("DEADLINE", _duration)

    def generation(self) -> int | None:
        """Returns the generation for calls that name none, if it is set."""
        return self._optional("GENERATION", _generation)

    def pin(self, given: str | None = None, *, is_required: bool = False) -> str | None:
        """Returns the address of the pinned cluster key. An argument must equal the variable.

        Args:
            given: The address or ``none``, from the app's code.
            is_required: Whether the nodes come from a provider, so that the app has to choose.
        """
        configured = self._optional("CLUSTER_KEY", lambda text: _none(text) or _address(text))
        pin = configured if given is None else _none(given) or read_address("cluster_key", given)
        if configured not in (None, _NONE, pin):
            raise ValueError(
                f"this client is pinned to {pin} in code, but to {configured} by "
                f"{PREFIX}CLUSTER_KEY; keep one of them. To use two clusters, pin each in code"
            )
        if pin is None and is_required:
            if development := unquoted(self._environment.get(_DEV_PIN, "")):
                return read_address(_DEV_PIN, development)
            raise ValueError(
                f"{PREFIX}CLUSTER_KEY is not set, so the chain's provider would decide which "
                "cluster gives this app its keys; set it to the address that 'nova-kms app-env' "
                "prints, or to 'none' to trust the provider"
            )
        return None if pin == _NONE else pin

    def post_quantum(self, given: str | None = None) -> PostQuantum:
        """Returns whether channels are used. An argument overrides the variable."""
        if given is None:
            mode = self._optional("POST_QUANTUM", _mode) or "require"
        else:
            mode = _mode(given, "post_quantum")
        if mode != "off" and not has_ml_kem():
            raise ValueError(
                "calls to nodes need ML-KEM, which the installed cryptography lacks; install "
                "it from a wheel: pip install --force-reinstall --only-binary :all: cryptography"
            )
        return mode

    def grant(self, given: GrantSource | None) -> HeldGrant | None:
        """Returns the client's grant, if it has one. An argument overrides the variable."""
        if given is not None:
            return HeldGrant(given)
        if PREFIX + "GRANT_FILE" in self._environment and not self._text("GRANT_FILE"):
            raise ValueError(
                f"{PREFIX}GRANT_FILE is empty; to act as this instance's app, unset it"
            )
        return self._optional("GRANT_FILE", HeldGrant)

    def check_capsule_mode(self, grant: GrantSource | None = None) -> None:
        """Refuses Capsule mode if the variables ask for something that it lacks."""
        if self.grant(grant):
            raise ValueError(
                f"a grant, as in {PREFIX}GRANT_FILE, needs {PREFIX}VIA=nodes or NovaKms.nodes(), "
                "because the Capsule runtime calls the nodes as this instance's own app"
            )
        if self.generation():
            raise ValueError(
                f"{PREFIX}GENERATION must be 0 in Capsule mode, because the runtime has no other "
                f"keys; for those, set {PREFIX}VIA=nodes or use NovaKms.nodes()"
            )
        if self._optional("POST_QUANTUM", _mode) == "require":
            raise ValueError(
                f"{PREFIX}POST_QUANTUM=require needs {PREFIX}VIA=nodes or NovaKms.nodes(), because "
                "the Capsule runtime calls the nodes without a post-quantum channel"
            )
        if self.pin():
            raise ValueError(
                f"{PREFIX}CLUSTER_KEY needs {PREFIX}VIA=nodes or NovaKms.nodes(), because in "
                "Capsule mode the runtime chooses the nodes"
            )

    def with_fallback(
        self, registry: Registry, http: Http, pin: str | None, given: Iterable[str] | None = None
    ) -> Directory:
        """Adds the fallback nodes, if there are any. An argument overrides the variable."""
        if given is None:
            name, urls = f"{PREFIX}FALLBACK_NODES", self._optional("FALLBACK_NODES", _node_urls)
        else:
            name, urls = "fallback_nodes", [node_url("fallback_nodes", url) for url in given]
        if not urls:
            return registry
        if pin is None:
            raise ValueError(
                f"{name} needs a pin, because nothing else shows that those nodes belong to the "
                f"cluster; set {PREFIX}CLUSTER_KEY or pass cluster_key"
            )
        return Fallback(registry, list(dict.fromkeys(urls)), http, pin)

    def way(self, grant: GrantSource | None = None) -> Way:
        """Returns the configured way to the cluster."""
        self.pin()  # Reports a malformed pin before a missing setting.
        via = self._required("VIA", str.lower)
        capsule = self._optional("CAPSULE_URL", _url) or CAPSULE_URL
        if via == "capsule":
            self.check_capsule_mode(grant)
            if self._text("FALLBACK_NODES"):
                raise ValueError(f"{PREFIX}FALLBACK_NODES needs {PREFIX}VIA=nodes and a pin")
            return Capsule(capsule, trusts_absence=bool(self._optional("TRUSTS_ABSENCE", _boolean)))
        if via != "nodes":
            raise ValueError(f"{PREFIX}VIA must be 'nodes' or 'capsule'")
        http = self._optional("CA_FILE", Http) or Http()
        registry = Registry(
            self._required("REGISTRY", _address),
            self._required("KMS_APP_ID", int),
            self._required("RPC_URL", _url),
            ca=self._text("CA_FILE") or None,
            trusts_public=True,
        )
        keys = self._keys(capsule)
        held = self.grant(grant)
        cluster_key = self.pin(is_required=held is None)
        directory = self.with_fallback(registry, http, pin_of(cluster_key, held))
        return Cluster(directory, keys, http, cluster_key, self.post_quantum(), held=held)

    def _keys(self, capsule: str) -> Keys:
        if self._text("WALLET_KEY_FILE") or self._text("TEE_KEY_FILE"):
            wallet = self._required("WALLET_KEY_FILE", _file)
            tee = self._required("TEE_KEY_FILE", _file)
            try:
                return AppKeys(wallet, tee)
            except ValueError as e:
                name = "WALLET" if str(e).startswith("wallet") else "TEE"
                raise ValueError(f"{PREFIX}{name}_KEY_FILE is not usable: {e}") from None
        return CapsuleKeys(capsule)

    def _text(self, name: str) -> str:
        return unquoted(self._environment.get(PREFIX + name, ""))

    def _optional[T](self, name: str, read: Callable[[str], T]) -> T | None:
        try:
            return read(self._text(name)) if self._text(name) else None
        except (ValueError, OSError) as e:
            # Not the path: someone may have put the key itself into the variable.
            reason = getattr(e, "strerror", None) or e
            raise ValueError(f"{PREFIX}{name} is not usable: {reason}") from None

    def _required[T](self, name: str, read: Callable[[str], T]) -> T:
        value = self._optional(name, read)
        if value is None:
            raise ValueError(f"{PREFIX}{name} is not set; 'nova-kms dev' prints local settings")
        return value


def _none(text: str) -> str | None:
    return _NONE if str(text).strip().lower() == _NONE else None


def _address(text: str) -> str:
    return read_address("value", prefixed(text))


def _url(text: str) -> str:
    return check_url("it", text)


def _node_urls(text: str) -> list[str]:
    urls = re.findall(r"""[^,\s"']+""", text)
    return [node_url(f"entry {position}", url) for position, url in enumerate(urls, 1)]


def _file(path: str) -> str:
    data = Path(path).read_bytes()
    is_utf16 = data.startswith((b"\xff\xfe", b"\xfe\xff"))
    return data.decode("utf-16" if is_utf16 else "utf-8-sig", errors="replace").strip()


def _generation(text: str) -> int:
    if not re.fullmatch("[0-9]{1,9}", text) or int(text) > MAX_GENERATION:
        raise ValueError(f"it must be an integer between 0 and {MAX_GENERATION}")
    return int(text)


def _boolean(text: str) -> bool:
    if text.lower() not in ("true", "false"):
        raise ValueError("it must be true or false")
    return text.lower() == "true"


def _mode(text: str, name: str = "it") -> PostQuantum:
    mode = str(text).strip().lower()
    if mode not in get_args(PostQuantum):
        raise ValueError(f"{name} must be 'prefer', 'require' or 'off'")
    return cast("PostQuantum", mode)


def _duration(text: str) -> float:
    match = _DURATION.fullmatch(text.upper())
    parts = zip(match.groups() if match else (), (86_400, 3600, 60, 1), strict=False)
    total = sum(float(number) * unit for number, unit in parts if number)
    if total <= 0:
        raise ValueError("it must be a positive ISO 8601 duration such as PT30S")
    return total
