package org.consulkv.login.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class PendingLoginsTest {
  private static final AuthMethod METHOD =
      new AuthMethod("sso", "oidc", "", "", Duration.ZERO, "", ConfigValue.Fields.NONE, 0, 0);

  private final VirtualTime time = new VirtualTime();
  private final PendingLogins logins = new PendingLogins(time);

  private void add(String state, String source) {
    logins.add(state, new PendingLogins.Login(METHOD, new OidcRequest("", "", "", source), "", ""));
  }

  @Test
  void loginsExpire() {
    add("early", "a");
    add("late", "a");
    time.advance(PendingLogins.TTL.minusSeconds(1));
    assertThat(logins.take("early")).isPresent();
    time.advance(Duration.ofSeconds(1));
    assertThat(logins.take("late")).isEmpty();
  }

  @Test
  void aFloodFromOneAddressDisplacesOnlyItsOwnLogins() {
    add("user", "a");
    for (int i = 0; i < PendingLogins.MAX_LOGINS; i++) {
      add("flood" + i, "b");
    }
    assertThat(logins.take("user")).isPresent();
    assertThat(logins.take("flood0")).isEmpty();
  }

  @Test
  void dropsTheOldestLoginWhenFull() {
    for (int i = 0; i <= PendingLogins.MAX_LOGINS; i++) {
      add("state" + i, "source" + i);
    }
    assertThat(logins.take("state0")).isEmpty();
    assertThat(logins.take("state1")).isPresent();
  }

  @Test
  void aFloodFromManyAddressesDisplacesOnlyTheirLogins() {
    add("user", "a");
    for (int i = 0; i < 2 * PendingLogins.MAX_LOGINS; i++) {
      add("flood" + i, "attacker" + i % 500);
    }
    assertThat(logins.take("user")).isPresent();
  }
}
