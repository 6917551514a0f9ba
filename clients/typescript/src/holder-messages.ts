// Encrypts and decrypts as the holder of a grant, who gets only the keys of single messages.
import { malformed } from './answer.js';
import type { Deadline } from './deadline.js';
import { DATA_KEY_BYTES, type Bytes } from './encryption.js';
import { KeyErased, KeyMissing, NotGranted, NovaKmsError, Refused } from './errors.js';
import { generationsOf, readGeneration } from './generations.js';
import { defined, optionalText, type Json } from './json.js';
import { BATCHES_AT_ONCE, MessageCipher, orError, type Derived, type Message } from './messages.js';
import type { Operation } from './operations.js';
import { MESSAGE_KEY } from './request.js';

/** The node chooses each new message's salt and generation, and applies any erasable key. */
export class HolderCipher extends MessageCipher {
  override async encrypt(
    chosen: number | undefined,
    messages: Message<Bytes>[],
    deadline = this.newDeadline(),
  ): Promise<(Bytes | NovaKmsError)[]> {
    const generation = readGeneration('generation', chosen ?? this.latest.note([]));
    const page = messages.map((message) => ({ ...message, generation }));
    const keyOf = await this.fetch(page, deadline, true);
    return page.map((message) => {
      const found = keyOf(message);
      if (found instanceof KeyErased || found instanceof KeyMissing) return found;
      if (found instanceof NovaKmsError) throw found;
      this.latest.note([found.response]);
      const used = generationsOf(found.response).generation;
      if (used !== (chosen ?? used)) {
        throw new NotGranted("a holder encrypts only in the latest generation; leave out 'generation'");
      }
      return message.apply(found.key, used, Buffer.from(found.response.salt as string, 'hex'));
    });
  }

  protected override apply<T>(message: Message<T>, key: Uint8Array): T | NovaKmsError {
    return orError(() => message.apply(key, message.generation));
  }

  protected override async fetch(
    messages: Message<unknown>[],
    deadline: Deadline,
    isNew = false,
  ): Promise<(message: Message<unknown>) => Derived | NovaKmsError> {
    if (messages.some(({ format }) => format === 1)) {
      throw new NotGranted('no grant decrypts format 1; have the app reencrypt the data first');
    }
    const operations = messages.map((message) => this.#messageKey(message, isNew));
    const results = await this.batches.run(operations, deadline, BATCHES_AT_ONCE);
    const keys = new Map(messages.map((message, i) => [message, results[i] as Derived | NovaKmsError]));
    return (message) => {
      const found = keys.get(message) as Derived | NovaKmsError;
      if (!(found instanceof Refused)) return found;
      if (found.code === 'key_erased') return new KeyErased(found.message);
      return found.code === 'key_missing' ? new KeyMissing(found.message) : found;
    };
  }

  #messageKey({ salt, generation, erasableKey }: Message<unknown>, isNew: boolean): Operation<Derived> {
    // A new message's own salt depends on its content. The node repeats it as `nonce`, so that
    // processes that resume from one memory image accept no key for two plaintexts.
    const echo = isNew ? 'nonce' : 'salt';
    const fields = defined({
      [echo]: Buffer.from(salt).toString('hex'),
      generation,
      erasable_key: erasableKey,
      policy: this.policy?.asWritten(),
    });
    const policyHash = this.policy?.hash;
    return {
      request: () => ({ op: 'message_key', method: 'POST', path: MESSAGE_KEY, fields, echo, policyHash }),
      result(response: Json = {}) {
        const key = Buffer.from(optionalText(response.key) ?? '', 'base64');
        if (key.length !== DATA_KEY_BYTES) throw malformed('key');
        if (!/^[0-9a-f]{64}$/.test(String(response.salt))) throw malformed('salt');
        return { response, key };
      },
    };
  }
}
