package io.novakms.http.exchange;

import static io.novakms.schedules.Together.require;

import io.novakms.auth.BusyException;
import io.novakms.model.AddressBlock;
import io.novakms.schedules.Schedules;
import io.novakms.schedules.Together;
import io.novakms.testing.Members;
import java.util.Map;

/** Requests that reserve memory at once. */
public final class MemoryBudgetSchedules implements Schedules {
  private static final long ALL = 200_000;

  @Override
  public Map<String, Scene> scenes() {
    return Map.of(
        "reservationsStayWithinTheBudgetAndAllComeBack",
        this::bounded,
        "slowRequestsMakeRoomForEachNewOneAtASharedAddress",
        this::shared);
  }

  private void shared() throws Exception {
    AddressBlock everybody = AddressBlock.parse("127.0.0.1/32");
    // An address may have three eighths of it.
    MemoryBudget budget = new MemoryBudget(3 * MemoryBudget.ITSELF * 8 / 3);
    Scene request =
        () -> {
          MemoryBudget.Reservation one = budget.begin(false);
          one.ofSharedAddress(everybody, one::close);
          one.waitForClient();
        };
    for (int i = 0; i < 3; i++) {
      request.run();
    }
    Together.run(request, request);
    require(budget.taken() == 3 * MemoryBudget.ITSELF, "there was room for three");
  }

  private void bounded() throws Exception {
    MemoryBudget budget = new MemoryBudget(ALL);
    Scene answered =
        () -> {
          try (MemoryBudget.Reservation request = budget.begin(true)) {
            request.ofClient(AddressBlock.parse("192.0.2.1/32"));
            request.ofMember(Members.wallet(1));
            request.add(60_000);
            require(budget.taken() <= ALL, "over the budget");
            request.handled(1000);
            require(budget.taken() >= 1000, "an answer is not counted");
          } catch (BusyException e) {
            // The other one had it.
          }
        };
    MemoryBudget.Reservation brokenOff = budget.begin(true);
    Scene handling =
        () -> {
          try {
            brokenOff.ofClient(AddressBlock.parse("192.0.2.2/32"));
            brokenOff.ofMember(Members.wallet(2));
            brokenOff.handled(1000);
          } catch (BusyException e) {
            // Its connection has ended, or the others had it.
          }
        };
    Together.run(answered, answered, handling, brokenOff::close);
    brokenOff.close();
    require(budget.taken() == 0, budget.taken() + " bytes are never given back");
    require(budget.owners() == 0, "an owner without a request is kept");
  }
}
