package io.novakms.usage;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.Hex;
import io.novakms.model.PolicyHash;
import io.novakms.model.Require;
import io.novakms.usage.UsedName.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;

/**
 * The stored form of an {@link AppUse}. Hours and the count of names have four bytes, other numbers
 * one, and texts are those of {@link DataOutputStream#writeUTF}.
 *
 * <pre>
 * format (1)
 * count of generations; for each: generation, hour
 * count of cut kinds;   for each: kind, hour
 * count of names;       for each: kind, name, algorithm or "", length of the policy's hash,
 *                                 that hash, generation, hour
 * </pre>
 */
final class UseCodec {
  private static final int FORMAT = 1;
  private static final int HASH_BYTES = 32;

  /**
   * More than a row needs beside its name and its policy's hash. The excess limits the number of
   * short names, which take more room as objects and in a response.
   */
  private static final int ROW_BYTES = 48;

  private UseCodec() {}

  /** Returns the room that {@code name} counts for, which is at least its encoded length. */
  static int bytes(UsedName name) {
    int bytes = ROW_BYTES + (name.policy().isPresent() ? HASH_BYTES : 0);
    for (int i = 0; i < name.name().length(); i++) {
      char c = name.name().charAt(i);
      bytes += c > 0 && c < 0x80 ? 1 : 3;
    }
    return bytes;
  }

  static byte[] encode(AppUse use) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT);
      out.writeByte(use.generations.size());
      for (Map.Entry<Integer, Integer> generation : use.generations.entrySet()) {
        out.writeByte(generation.getKey());
        out.writeInt(generation.getValue());
      }
      out.writeByte(use.cuts.size());
      for (Map.Entry<Kind, Integer> cut : use.cuts.entrySet()) {
        out.writeByte(cut.getKey().ordinal());
        out.writeInt(cut.getValue());
      }
      out.writeInt(use.names.size());
      for (Map.Entry<UsedName, Integer> name : use.names.entrySet()) {
        write(out, name.getKey());
        out.writeInt(name.getValue());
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
  static AppUse decode(byte[] bytes) {
    AppUse use = new AppUse();
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      Require.that(
          in.readUnsignedByte() == FORMAT, "the record of use has the format of a later release");
      for (int left = in.readUnsignedByte(); left > 0; left--) {
        use.generations.put(in.readUnsignedByte(), in.readInt());
      }
      for (int left = in.readUnsignedByte(); left > 0; left--) {
        use.cuts.put(readKind(in), in.readInt());
      }
      for (int left = in.readInt(); left > 0; left--) {
        use.names.put(readName(in), in.readInt());
      }
      Require.that(in.available() == 0, "the record of use has bytes after its end");
    } catch (IOException e) {
      throw new IllegalArgumentException("the record of use is malformed", e);
    }
    return use;
  }

  private static void write(DataOutputStream out, UsedName name) throws IOException {
    byte[] policy = name.policy().map(hash -> Hex.decode(hash.hex())).orElse(new byte[0]);
    out.writeByte(name.kind().ordinal());
    out.writeUTF(name.name());
    out.writeUTF(name.algorithm().map(SigningAlgorithm::word).orElse(""));
    out.writeByte(policy.length);
    out.write(policy);
    out.writeByte(name.generation());
  }

  private static UsedName readName(DataInputStream in) throws IOException {
    Kind kind = readKind(in);
    String name = in.readUTF();
    Optional<SigningAlgorithm> algorithm = SigningAlgorithm.of(in.readUTF());
    if (algorithm.isPresent() != (kind == Kind.SIGNING || kind == Kind.PUBLIC_KEY)) {
      throw new IOException("unknown algorithm");
    }
    byte[] hash = in.readNBytes(in.readUnsignedByte());
    Optional<PolicyHash> policy =
        hash.length == 0 ? Optional.empty() : Optional.of(new PolicyHash(Hex.encode(hash)));
    return new UsedName(kind, name, algorithm, policy, in.readUnsignedByte());
  }

  private static Kind readKind(DataInputStream in) throws IOException {
    int ordinal = in.readUnsignedByte();
    if (ordinal >= Kind.values().length) {
      throw new IOException("unknown kind");
    }
    return Kind.values()[ordinal];
  }
}
