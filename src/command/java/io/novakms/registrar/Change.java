package io.novakms.registrar;

import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.Optional;

/**
 * One transaction that the owner may send.
 *
 * @param what it does, for the owner to agree to
 * @param to whom it goes; empty where it creates a contract
 * @param data the call data, or the creation code, in hex
 * @param wei what is sent with it
 */
record Change(String what, Optional<Wallet> to, String data, BigInteger wei) {
  static Change call(String what, Wallet contract, String data) {
    return new Change(what, Optional.of(contract), data, BigInteger.ZERO);
  }

  static Change create(String what, String code) {
    return new Change(what, Optional.empty(), code, BigInteger.ZERO);
  }

  static Change pay(String what, Wallet receiver, BigInteger wei) {
    return new Change(what, Optional.of(receiver), "0x", wei);
  }
}
