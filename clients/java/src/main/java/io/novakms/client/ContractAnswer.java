package io.novakms.client;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * What a contract returned (Solidity's ABI): words of 32 bytes, some of which say where something
 * else begins. All methods throw {@link IllegalArgumentException} where it is shorter than it says.
 */
final class ContractAnswer {
  private static final int WORD = 32;

  private final byte[] all;
  private final int start;

  ContractAnswer(byte[] all) {
    this(all, 0);
  }

  private ContractAnswer(byte[] all, int start) {
    this.all = all;
    this.start = start;
  }

  /** The word {@code index}, counted from 0, as a number. */
  BigInteger number(int index) {
    int from = start + index * WORD;
    return new BigInteger(1, bytes(from, WORD));
  }

  /** What begins where the word {@code index} says. */
  ContractAnswer at(int index) {
    return new ContractAnswer(all, start + size(index));
  }

  /** The bytes, or the text, that begin where the word {@code index} says: a length first. */
  byte[] bytesAt(int index) {
    ContractAnswer bytes = at(index);
    return bytes.bytes(bytes.start + WORD, bytes.size(0));
  }

  /** A number that can't be over the answer's length. */
  int size(int index) {
    BigInteger size = number(index);
    if (size.compareTo(BigInteger.valueOf(all.length)) > 0) {
      throw new IllegalArgumentException("the contract's answer is too short");
    }
    return size.intValue();
  }

  /** Returns whether the contract returned the same bytes. */
  boolean isSameAs(ContractAnswer other) {
    return Arrays.equals(all, other.all);
  }

  private byte[] bytes(int from, int length) {
    if (from < 0 || length > all.length - from) {
      throw new IllegalArgumentException("the contract's answer is too short");
    }
    return Arrays.copyOfRange(all, from, from + length);
  }
}
