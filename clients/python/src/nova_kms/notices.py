"""All warnings of this client.

A warning is only for something that will need attention later: a step that may lose, leak or
mislead must raise instead. Each member gives its reason.
"""

from __future__ import annotations

import enum
import logging


class Notice(enum.Enum):
    """The format of a warning."""

    # The app chose these nodes and the pin certifies them, but the provider has to be repaired.
    FALLBACK_NODES = "using fallback nodes, because %s"
    # The grant still works, and only its issuer can replace it.
    GRANT_EXPIRES = "the grant %a expires at %s; have the app issue a new one"
    # The former grant still works, and a file is incomplete while it is being written.
    GRANT_NOT_REPLACED = "keeping the grant %a, because no new one could be read: %s"
    # It resembles no setting and may be meant for a later release, so it must not stop the app.
    UNKNOWN_SETTING = "%a is not a setting and is ignored"

    def log(self, *details: object) -> None:
        """Logs the warning. A Python warning would not do: filters turn those into errors."""
        logging.getLogger("nova_kms").warning("Nova KMS: %s", self.value % details)
