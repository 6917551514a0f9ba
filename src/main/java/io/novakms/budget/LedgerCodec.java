package io.novakms.budget;

import io.novakms.budget.Ledger.Charged;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored form of a {@link Ledger}. Counts are single bytes, times have eight bytes, and a
 * number is its length followed by its big-endian two's complement.
 *
 * <pre>
 * format (1)
 * count of budgets;    for each: name, count of slots; for each: end, amount
 * count of identities; for each: identity, end; for each budget: largest amount
 * </pre>
 */
final class LedgerCodec {
  private static final int FORMAT = 1;

  private LedgerCodec() {}

  static byte[] encode(Ledger ledger) {
    SortedSet<String> budgets = new TreeSet<>(ledger.slots.keySet());
    List<Map.Entry<BigInteger, Charged>> identities = ledger.newestIdentities();
    identities.forEach(identity -> budgets.addAll(identity.getValue().amounts().keySet()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeByte(budgets.size());
      for (String budget : budgets) {
        out.writeUTF(budget);
        writeSlots(out, ledger.slots.getOrDefault(budget, new TreeMap<>()));
      }
      out.writeByte(identities.size());
      for (Map.Entry<BigInteger, Charged> identity : identities) {
        writeNumber(out, identity.getKey());
        out.writeLong(identity.getValue().endMs());
        for (String budget : budgets) {
          writeNumber(out, identity.getValue().amounts().getOrDefault(budget, BigInteger.ZERO));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws IllegalArgumentException if {@code bytes} are anything else
   */
  static Ledger decode(byte[] bytes) {
    Ledger ledger = new Ledger();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      if (in.readUnsignedByte() != FORMAT) {
        throw new IllegalArgumentException("the ledger has the format of a later release");
      }
      List<String> budgets = new ArrayList<>();
      for (int left = in.readUnsignedByte(); left > 0; left--) {
        String budget = in.readUTF();
        budgets.add(budget);
        ledger.slots.put(budget, readSlots(in));
      }
      ledger.slots.values().removeIf(Map::isEmpty);
      for (int left = in.readUnsignedByte(); left > 0; left--) {
        ledger.identities.put(readNumber(in), readCharged(in, budgets));
      }
      if (in.available() > 0) {
        throw new IllegalArgumentException("the ledger is too long");
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("the ledger is too short", e);
    }
    return ledger;
  }

  private static void writeSlots(DataOutputStream out, Map<Long, BigInteger> slots)
      throws IOException {
    out.writeByte(slots.size());
    for (Map.Entry<Long, BigInteger> slot : slots.entrySet()) {
      out.writeLong(slot.getKey());
      writeNumber(out, slot.getValue());
    }
  }

  private static NavigableMap<Long, BigInteger> readSlots(DataInputStream in) throws IOException {
    NavigableMap<Long, BigInteger> slots = new TreeMap<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      slots.put(in.readLong(), readNumber(in));
    }
    return slots;
  }

  private static Charged readCharged(DataInputStream in, List<String> budgets) throws IOException {
    long endMs = in.readLong();
    Map<String, BigInteger> amounts = new HashMap<>();
    for (String budget : budgets) {
      BigInteger amount = readNumber(in);
      if (amount.signum() > 0) {
        amounts.put(budget, amount);
      }
    }
    return new Charged(endMs, amounts);
  }

  private static void writeNumber(DataOutputStream out, BigInteger number) throws IOException {
    byte[] bytes = number.toByteArray();
    out.writeByte(bytes.length);
    out.write(bytes);
  }

  private static BigInteger readNumber(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedByte()];
    in.readFully(bytes);
    return new BigInteger(1, bytes);
  }
}
