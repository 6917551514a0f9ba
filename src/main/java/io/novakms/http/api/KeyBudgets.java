package io.novakms.http.api;

import io.novakms.budget.BudgetExceededException;
import io.novakms.budget.Ledgers;
import io.novakms.budget.Spending;
import io.novakms.http.guard.AppRequest;
import io.novakms.metrics.SignatureMeters;
import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.policy.Budget;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies the budgets of key policies to requests: it releases signatures once they are charged,
 * and reports usage (extensions, section 16). Safe for use by many threads.
 */
record KeyBudgets(Ledgers ledgers, SignatureMeters meters) {
  /**
   * A signature that is made but must not leave the node yet. Signing comes first, so that a
   * request that fails for another reason is never charged.
   *
   * @param spending empty if the rule that allowed it charges no budget
   */
  record Withheld(
      AppRequest request, SignRequest asked, ObjectNode response, Optional<Spending> spending) {
    @Override
    public String toString() {
      return "Withheld[signature hidden]";
    }
  }

  /** Charges the signatures of one caller in their order, and returns the response to each. */
  List<Attempt<JsonNode>> release(AppRequest request, List<Attempt<Withheld>> signatures) {
    List<Spending> spendings =
        signatures.stream()
            .flatMap(signature -> signature.result().flatMap(Withheld::spending).stream())
            .toList();
    if (!spendings.isEmpty() && !request.isInGrace()) {
      request.reserveWait();
    }
    Iterator<Attempt<Map<String, BigInteger>>> charges =
        request.isInGrace()
            ? Collections.emptyIterator()
            : ledgers.charge(request.secret(), request.app(), spendings).iterator();
    return signatures.stream().map(one -> Attempt.of(() -> release(one.get(), charges))).toList();
  }

  private JsonNode release(Withheld signature, Iterator<Attempt<Map<String, BigInteger>>> charges) {
    if (signature.spending().isPresent()) {
      signature.request().requireChain("a signature that charges a budget");
      try {
        report(signature, charges.next().get());
      } catch (BudgetExceededException e) {
        meters.countBudgetExceeded();
        throw e;
      }
    }
    meters.count(signature.asked().algorithm(), signature.asked().kind());
    return signature.response();
  }

  private static void report(Withheld signature, Map<String, BigInteger> charged) {
    ObjectNode json = signature.response().putObject("charged");
    charged.forEach((budget, amount) -> json.put(budget, amount.toString()));
    String amounts =
        charged.entrySet().stream()
            .map(charge -> charge.getKey() + "=" + charge.getValue())
            .collect(Collectors.joining(" "));
    signature.request().audit().detail("charged " + (charged.isEmpty() ? "nothing" : amounts));
  }

  /**
   * Writes the maximum, the used amount and the remaining amount of each budget to {@code json}.
   */
  void writeUsage(AppRequest request, Wallet address, List<Budget> budgets, ObjectNode json) {
    request.requireChain("to read a budget's usage");
    request.reserveWait();
    Map<String, BigInteger> used = ledgers.used(request.secret(), request.app(), address, budgets);
    for (Budget budget : budgets) {
      BigInteger amount = used.get(budget.name());
      json.putObject(budget.name())
          .put("max", budget.max().toString())
          .put("used", amount.toString())
          .put("remaining", budget.max().subtract(amount).toString());
    }
  }
}
