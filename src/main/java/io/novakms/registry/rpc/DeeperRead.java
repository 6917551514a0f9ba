package io.novakms.registry.rpc;

import java.util.Set;

/**
 * What is asked at an earlier block, by its height, in the same request.
 *
 * @param number its height; below 0 where nothing is asked
 * @param reads what is read there
 * @param isExpected whether every provider should have the block, so that a miss is retried
 */
record DeeperRead(long number, Set<ContractRead> reads, boolean isExpected) {
  static final DeeperRead NONE = new DeeperRead(-1, Set.of(), true);

  boolean isAsked() {
    return number >= 0;
  }
}
