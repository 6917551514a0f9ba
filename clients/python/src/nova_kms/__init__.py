"""A client of Nova KMS: keys, values and signatures for apps that run in TEEs."""

from .batches import BatchResult
from .blocking import NovaKms
from .channel import PostQuantum
from .client import AsyncNovaKms
from .cluster import Directory
from .encryption import ciphertext_generation
from .envelope import Envelope
from .errors import (
    BudgetExceeded,
    Conflict,
    Expired,
    GenerationRetired,
    GrantRefused,
    InvalidCiphertext,
    InvalidProof,
    KeyDisabled,
    KeyErased,
    KeyMissing,
    NotGranted,
    NotReplicated,
    NovaKmsError,
    PolicyDenied,
    Refused,
    SecretNotSet,
    StorageFull,
    Unavailable,
    Undecided,
    UnexpectedKey,
)
from .grants import Grant
from .held_grant import GrantSource
from .keys import AppKeys, CapsuleKeys, Keys
from .listing import AsyncKeyIterator, KeyIterator
from .operations import (
    Algorithm,
    Delete,
    Derive,
    Get,
    GetPublicKey,
    Operation,
    Put,
    Sign,
    WriteConcern,
)
from .policy import Policy, PolicyLike
from .proofs import VerifiedKey, verify_key_proof, verify_key_proof_async
from .registry import Registry
from .request import Deadline, Node
from .rows import Row, RowResult
from .signing_keys import Ed25519Key, MLDSA65Key, MLDSA87Key, P256Key, P384Key, SigningKey
from .values import BudgetUsage, KeyList, PublicKey, Secret, Signature, Value, Written

__all__ = [
    "Algorithm",
    "AppKeys",
    "AsyncKeyIterator",
    "AsyncNovaKms",
    "BatchResult",
    "BudgetExceeded",
    "BudgetUsage",
    "CapsuleKeys",
    "Conflict",
    "Deadline",
    "Delete",
    "Derive",
    "Directory",
    "Ed25519Key",
    "Envelope",
    "Expired",
    "GenerationRetired",
    "Get",
    "GetPublicKey",
    "Grant",
    "GrantRefused",
    "GrantSource",
    "InvalidCiphertext",
    "InvalidProof",
    "KeyDisabled",
    "KeyErased",
    "KeyIterator",
    "KeyList",
    "KeyMissing",
    "Keys",
    "MLDSA65Key",
    "MLDSA87Key",
    "Node",
    "NotGranted",
    "NotReplicated",
    "NovaKms",
    "NovaKmsError",
    "Operation",
    "P256Key",
    "P384Key",
    "Policy",
    "PolicyDenied",
    "PolicyLike",
    "PostQuantum",
    "PublicKey",
    "Put",
    "Refused",
    "Registry",
    "Row",
    "RowResult",
    "Secret",
    "SecretNotSet",
    "Sign",
    "Signature",
    "SigningKey",
    "StorageFull",
    "Unavailable",
    "Undecided",
    "UnexpectedKey",
    "Value",
    "VerifiedKey",
    "WriteConcern",
    "Written",
    "ciphertext_generation",
    "verify_key_proof",
    "verify_key_proof_async",
]
