"""Translates a pod with one container into arguments of `podman run`.

It follows the descriptions of Container, EnvVar, SecretVolumeSource and PodSecurityContext in the
API reference (`kubectl explain pod.spec`). A missing Secret raises OSError, so that the pod waits.
"""

import base64
import json
import os
import re
from pathlib import Path
from urllib.error import HTTPError

import api
from api import Json


def arguments(pod: Json) -> list[str]:
    (container,) = pod["spec"]["containers"]
    security = pod["spec"]["securityContext"] | container["securityContext"]
    memory = container["resources"]["limits"]["memory"].removesuffix("i")
    variables = _environment(pod, container)
    volumes = {volume["name"]: _volume(pod, volume) for volume in pod["spec"]["volumes"]}
    line = [
        f"--user={security['runAsUser']}:{security['runAsGroup']}",
        f"--group-add={security['fsGroup']}",
        f"--memory={memory}",
        f"--memory-swap={memory}",
        *(f"--cap-drop={name}" for name in security["capabilities"]["drop"]),
        *(f"--env={name}={value}" for name, value in variables.items()),
    ]
    if security["readOnlyRootFilesystem"]:
        line += ["--read-only", "--read-only-tmpfs=false"]
    if not security["allowPrivilegeEscalation"]:
        line.append("--security-opt=no-new-privileges")
    for mount in container["volumeMounts"]:
        line.append(f"--volume={volumes[mount['name']]}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}")
    if "command" in container:
        line.append("--entrypoint=" + json.dumps([_expand(word, variables) for word in container["command"]]))
    return [*line, container["image"], *(_expand(word, variables) for word in container.get("args", []))]


def _expand(text: str, variables: dict[str, str]) -> str:
    return re.sub(r"\$\$|\$\((\w+)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", text)


def _data(pod: Json, kind: str, reference: Json) -> dict[str, bytes]:
    is_secret = kind.startswith("secret")
    plural = "secrets" if is_secret else "configmaps"
    try:
        data = api.call(f"namespaces/{pod['metadata']['namespace']}/{plural}/{reference['name']}")["data"]
    except HTTPError as error:
        if error.code == 404 and reference.get("optional"):
            return {}
        raise
    return {key: base64.b64decode(value) if is_secret else value.encode() for key, value in data.items()}


def _environment(pod: Json, container: Json) -> dict[str, str]:
    # A kubelet sets this even without enableServiceLinks.
    variables = {"KUBERNETES_SERVICE_HOST": api.call("namespaces/default/services/kubernetes")["spec"]["clusterIP"]}
    for source in container.get("envFrom", []):
        ((kind, reference),) = source.items()
        variables |= {key: value.decode() for key, value in _data(pod, kind, reference).items()}
    for entry in container.get("env", []):
        if "value" in entry:
            variables[entry["name"]] = _expand(entry["value"], variables)
            continue
        ((kind, reference),) = entry["valueFrom"].items()
        if kind == "fieldRef":
            variables[entry["name"]] = pod["metadata"][reference["fieldPath"].removeprefix("metadata.")]
        elif reference["key"] in (data := _data(pod, kind, reference)) or not reference.get("optional"):
            variables[entry["name"]] = data[reference["key"]].decode()
    return variables


def _volume(pod: Json, volume: Json) -> Path:
    """Returns a volume's directory, which belongs to root and the pod's fsGroup."""
    name = f"{pod['metadata']['uid']}-{volume['name']}"
    if claim := volume.get("persistentVolumeClaim"):
        path = f"namespaces/{pod['metadata']['namespace']}/persistentvolumeclaims/{claim['claimName']}"
        name = api.call(path)["spec"]["volumeName"]
    directory = api.state() / "volumes" / name
    directory.mkdir(parents=True, exist_ok=True)
    security = pod["spec"]["securityContext"]
    os.chown(directory, 0, security["fsGroup"])
    directory.chmod(0o2775 if claim else 0o2777)
    if claim:
        (directory / "lost+found").mkdir(mode=0o770, exist_ok=True)
        if security.get("fsGroupChangePolicy") != "OnRootMismatch":
            api.run("chmod", "-R", "ug+rwX", str(directory))
    if secret := volume.get("secret"):
        data = _data(pod, "secret", {"name": secret["secretName"]})
        (directory / "..data").mkdir(exist_ok=True)
        for item in secret.get("items", [{"key": key, "path": key} for key in data]):
            link = directory / item["path"]
            link.unlink(missing_ok=True)
            link.symlink_to(Path("..data", item["path"]))
            link.write_bytes(data[item["key"]])
            link.chmod(secret["defaultMode"])
    return directory
