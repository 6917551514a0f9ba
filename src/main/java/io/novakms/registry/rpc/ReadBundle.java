package io.novakms.registry.rpc;

import io.novakms.model.Hex;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.StringNode;

/**
 * Many reads of contracts in one {@code eth_call}: the creation code of {@code ReadBundle.sol} is
 * sent without a recipient, with the reads behind it, and what its constructor returns are their
 * answers. Nothing has to be deployed. Providers count it as one call, and a light client, which
 * asks upstream for each call anew, runs one in place of many.
 */
final class ReadBundle {
  /** What the build compiles from {@code src/main/solidity/ReadBundle.sol}. */
  static final String CODE =
      "0x608060405234801561000f575f5ffd5b5060405161018538038061018583398101604081905261002e9161"
          + "00bf565b602081018151810160405160018153600181015b828410156100a557835161ffff8160501c165a5f"
          + "5f8360168a018660601c8560011cfa92508060021c81035a108315161561007c57600292505b503d82845380"
          + "60e01b6001850152805f600586013e950160160194919091016005019050610042565b81810382f35b634e48"
          + "7b7160e01b5f52604160045260245ffd5b5f602082840312156100cf575f5ffd5b81516001600160401b0381"
          + "11156100e4575f5ffd5b8201601f810184136100f4575f5ffd5b80516001600160401b0381111561010d5761"
          + "010d6100ab565b604051601f8201601f19908116603f011681016001600160401b038111828210171561013b"
          + "5761013b6100ab565b604052818152828201602001861015610152575f5ffd5b5f5b82811015610170576020"
          + "81850181015183830182015201610154565b505f9181016020019190915294935050505056fe";

  private static final int WORD = 32;
  private static final int MARK = 1;
  private static final int SUCCEEDED = 1;
  private static final int REFUSED = 0;

  /** The code that nodes give a revert. */
  private static final int REVERTED = 3;

  private ReadBundle() {}

  /** The call that makes all of {@code reads} at {@code block}; see {@link ContractRead#at}. */
  static RpcCall at(Object block, List<ContractRead> reads) {
    byte[] entries = entries(reads);
    int padded = (entries.length + WORD - 1) / WORD * WORD;
    // As Solidity's ABI has one argument of the type bytes: where it begins, its length, itself.
    ByteBuffer arguments = ByteBuffer.allocate(2 * WORD + padded);
    arguments.putInt(WORD - Integer.BYTES, WORD);
    arguments.putInt(2 * WORD - Integer.BYTES, entries.length);
    arguments.position(2 * WORD).put(entries);
    return RpcCall.of("eth_call", Map.of("data", CODE + Hex.encode(arguments.array())), block);
  }

  private static byte[] entries(List<ContractRead> reads) {
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    for (ContractRead read : reads) {
      byte[] data = Hex.decode(read.data());
      entries.writeBytes(Hex.decode(read.contract().address()));
      entries.writeBytes(ByteBuffer.allocate(Short.BYTES).putShort((short) data.length).array());
      entries.writeBytes(data);
    }
    return entries.toByteArray();
  }

  /**
   * The answers to {@code count} reads, in their order, as each alone would have been answered.
   * {@link RpcResponse.Failure#MISSING} stands where a read may have failed only since it had to
   * share the gas.
   *
   * @return empty where {@code answer} is not that of a bundle of so many reads
   */
  static Optional<List<RpcResponse>> answers(RpcResponse answer, int count) {
    if (!answer.value().isString()) {
      return Optional.empty();
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Hex.decode(answer.text()));
      if (bytes.get() != MARK) {
        return Optional.empty();
      }
      List<RpcResponse> answers = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        answers.add(next(bytes));
      }
      return bytes.hasRemaining() ? Optional.empty() : Optional.of(answers);
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  private static RpcResponse next(ByteBuffer bytes) {
    int outcome = bytes.get();
    int length = bytes.getInt();
    if (length < 0 || length > bytes.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] data = new byte[length];
    bytes.get(data);
    String hex = Hex.encodePrefixed(data);
    return switch (outcome) {
      case SUCCEEDED -> new RpcResponse.Result(StringNode.valueOf(hex));
      case REFUSED -> new RpcResponse.Failure(REVERTED, "execution reverted", hex);
      default -> RpcResponse.Failure.MISSING;
    };
  }
}
