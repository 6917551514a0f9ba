package io.novakms.http.exchange;

import io.novakms.model.AddressBlock;

/** The moment in which requests that are being handled hold all of a shared address's memory. */
public final class BusyAddress {
  private static final int BUDGET = 16 << 20;
  private static final int SHARE = BUDGET / 8 * 3;

  private BusyAddress() {}

  /** Returns a budget that stays in that state for the loopback address. */
  public static MemoryBudget budget() {
    MemoryBudget budget = new MemoryBudget(BUDGET);
    MemoryBudget.Reservation request = budget.begin(false);
    request.ofSharedAddress(AddressBlock.parse("127.0.0.1"), request::close);
    request.add(SHARE - MemoryBudget.ITSELF);
    return budget;
  }
}
