"""The manual still decrypts the files that the recipe of release 1.6.0 wrote with Tink."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
import tink
from programs import REPOSITORY
from tink import secret_key_access, streaming_aead

from nova_kms.testing import FakeKms


def test_file_decrypts_and_a_shortened_one_replaces_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    page = (REPOSITORY / "docs/reference/advisories.md").read_text(encoding="utf-8")
    section = page.split("# Files of the former Tink recipe\n")[1]
    recipe = section.split("```python\n")[1].split("```")[0]
    monkeypatch.chdir(tmp_path)
    kms, content = FakeKms(), os.urandom(3 << 20)
    streaming_aead.register()
    handle = tink.new_keyset_handle(streaming_aead.streaming_aead_key_templates.AES256_GCM_HKDF_1MB)
    keyset = tink.proto_keyset_format.serialize(handle, secret_key_access.TOKEN)
    Path("model.key").write_bytes(kms.encrypt(keyset, b"models/7", format=2))
    cipher = handle.primitive(streaming_aead.StreamingAead)
    with cipher.new_encrypting_stream(Path("model.enc").open("wb"), b"models/7") as target:
        target.write(content)

    exec(recipe, {"kms": kms})
    os.truncate("model.enc", 2 << 20)
    with pytest.raises(tink.TinkError):
        exec(recipe, {"kms": kms})

    assert Path("model.copy").read_bytes() == content
