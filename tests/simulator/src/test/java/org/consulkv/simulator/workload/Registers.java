package org.consulkv.simulator.workload;

import org.consulkv.simulator.http.Request;
import org.consulkv.testkit.linearizability.Operation;

/// Keys that several callers read, write, swap and delete. Their histories must be linearizable.
/// Each write has a value of its own.
public final class Registers implements Workload {
  private final RegisterHistory.Keys keys = new RegisterHistory.Keys("register/");
  private int values;

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return "key_prefix \"register/\" { policy = \"write\" }";
  }

  @Override
  public void start(Callers callers, Caller operator) {
    int count = operator.random().between(1, 3);
    callers.repeat(
        "register",
        operator.random().between(2, 5),
        caller -> step(caller, keys.pick(caller, count)));
  }

  private void step(Caller caller, RegisterHistory register) {
    switch (caller.random().between(1, 8)) {
      case 1, 2 -> write(caller, register, ++values);
      case 3 -> write(caller, register, Operation.ABSENT);
      case 4, 5 ->
          register
              .read(caller, "", Registers::number)
              .ifPresent(found -> swap(caller, register, found));
      case 6 -> register.read(caller, "?consistent", Registers::number);
      default -> register.read(caller, "", Registers::number);
    }
  }

  private static void write(Caller caller, RegisterHistory register, int value) {
    Request request =
        value == Operation.ABSENT
            ? Request.delete(register.path())
            : Request.put(register.path(), "" + value);
    register.write(caller, request, new Operation.Write(value), new Operation.Write(value));
  }

  private void swap(Caller caller, RegisterHistory register, KeyValue found) {
    int value = ++values;
    register.write(
        caller,
        Request.put(register.path() + "?cas=" + found.modifyIndex(), "" + value),
        new Operation.Swap(number(found), value),
        new Operation.RefusedSwap(number(found)));
  }

  private static int number(KeyValue key) {
    return key.equals(KeyValue.ABSENT) ? Operation.ABSENT : Integer.parseInt(key.value());
  }

  @Override
  public void judge(Caller operator) {
    for (RegisterHistory register : keys.all()) {
      operator
          .world()
          .check(
              register.read(operator, "", Registers::number).isPresent(),
              "%s cannot be read",
              register.key());
      register.judge();
    }
  }
}
