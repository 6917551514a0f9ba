import { brand } from './brands.js';
import { lastRequestId } from './request-ids.js';

/** The base of all errors that the service or the way to it can cause. */
export class NovaKmsError extends Error {
  static {
    brand(this, 'NovaKmsError');
  }

  /** The position of the row that a call for many rows refused, if a row is at fault. */
  declare readonly index?: number;

  constructor(message: string) {
    super(message);
    this.name = new.target.name;
  }

  /**
   * The id by which an operator finds the request in the node's logs, if a node responded. If
   * several nodes did, it is the last one's. The message has the id of each.
   */
  get requestId(): string | undefined {
    return lastRequestId(this.message);
  }
}

/**
 * The cluster can't tell now whether a value exists or a write happened. It never means that there
 * is no value, so do not create a new one. Ask again.
 */
export class Undecided extends NovaKmsError {
  static {
    brand(this, 'Undecided');
  }
}

/** Too few nodes hold the write so far. It may survive. */
export class NotReplicated extends NovaKmsError {
  static {
    brand(this, 'NotReplicated');
  }
}

/** No trustworthy response came in time. A write may still take effect. */
export class Unavailable extends NovaKmsError {
  static {
    brand(this, 'Unavailable');
  }
}

/** The app's storage is full. Nothing has changed. */
export class StorageFull extends NovaKmsError {
  static {
    brand(this, 'StorageFull');
  }
}

/** The write's condition does not hold. The fields describe the present value, if there is one. */
export class Conflict extends NovaKmsError {
  static {
    brand(this, 'Conflict');
  }

  constructor(
    message: string,
    readonly version?: string,
    readonly updatedAtMs?: number,
  ) {
    super(message);
  }
}

/** An earlier attempt of a conditional put took effect, but its value (such as a lock) is gone. */
export class Expired extends Conflict {
  static {
    brand(this, 'Expired');
  }
}

/** No node will perform this request. Nothing has changed. */
export class Refused extends NovaKmsError {
  static {
    brand(this, 'Refused');
  }

  /** @param code the reason, such as `bad_request`, `unknown_generation` or `unsupported` */
  constructor(
    message: string,
    readonly code = 'bad_request',
  ) {
    super(message);
  }
}

/** The key's policy forbids the request. The message names the closest rule and the field. */
export class PolicyDenied extends Refused {
  static {
    brand(this, 'PolicyDenied');
  }

  constructor(message: string, code = 'policy_denied') {
    super(message, code);
  }
}

/** The signature would exceed a budget of the key's policy. This attempt charged nothing. */
export class BudgetExceeded extends PolicyDenied {
  static {
    brand(this, 'BudgetExceeded');
  }

  /**
   * @param budget the budget's name
   * @param remaining what the budget still allows, in the unit of the charged values
   * @param retryAfterMs when the same request fits, unless others are charged first. It is
   *   undefined if the request exceeds the budget's maximum, and so can never fit.
   */
  constructor(
    message = "the signature would exceed a budget of the key's policy",
    readonly budget = '',
    readonly remaining = 0n,
    readonly retryAfterMs?: number,
  ) {
    super(message, 'budget_exceeded');
  }
}

/** The key was disabled with `nova-kms key disable`. The message says by whom, and when. */
export class KeyDisabled extends Refused {
  static {
    brand(this, 'KeyDisabled');
  }

  constructor(message: string) {
    super(message, 'key_disabled');
  }
}

/** The key's generation is below the app's minimum, which `nova-kms key min-generation` sets. */
export class GenerationRetired extends Refused {
  static {
    brand(this, 'GenerationRetired');
  }

  constructor(message: string) {
    super(message, 'generation_retired');
  }
}

/** The client's grant does not allow the request. The message names the missing right. */
export class NotGranted extends Refused {
  static {
    brand(this, 'NotGranted');
  }

  constructor(message: string) {
    super(message, 'not_granted');
  }
}

/** No node accepts the client's grant. The code is `grant_ended` or `grant_invalid`. */
export class GrantRefused extends Refused {
  static {
    brand(this, 'GrantRefused');
  }

  constructor(message: string, code = 'grant_ended') {
    super(message, code);
  }
}

/** The cluster's key is not the one that an account expects. The message names both addresses. */
export class UnexpectedKey extends Refused {
  static {
    brand(this, 'UnexpectedKey');
  }

  constructor(message: string) {
    super(message, 'unexpected_key');
  }
}

/** The app's secret has no value. An admin sets it with `nova-kms secret set`. */
export class SecretNotSet extends NovaKmsError {
  static {
    brand(this, 'SecretNotSet');
  }
}

/** The bytes are not a result of `encrypt` for this app, policy and associated data. */
export class InvalidCiphertext extends NovaKmsError {
  static {
    brand(this, 'InvalidCiphertext');
  }
}

/** The erasable key was erased. Its data is unreadable, and its name can't be used again. */
export class KeyErased extends NovaKmsError {
  static {
    brand(this, 'KeyErased');
  }
}

/** The erasable key was never created, or its stored value was lost. This is not an erasure. */
export class KeyMissing extends NovaKmsError {
  static {
    brand(this, 'KeyMissing');
  }
}

/** A key proof does not show that the key belongs to the app. Do not trust the key. */
export class InvalidProof extends NovaKmsError {
  static {
    brand(this, 'InvalidProof');
  }
}
