package org.consulkv.state.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionIdTest {
  private static final String ID = "8b2e5c7a-1111-2222-3333-44445555666f";

  @ParameterizedTest
  @ValueSource(
      strings = {
        ID,
        "8B2E5C7A-1111-2222-3333-44445555666F",
        "8b2e5c7a111122223333-44445555-666f--",
        "----8b2e5c7a11112222333344445555666f",
        "8b2e-5c7a-1111-2222-333344445555666f",
      })
  void acceptsHyphensAtAnyPosition(String text) {
    assertThat(SessionId.parse(text)).hasValueSatisfying(id -> assertThat(id.text()).isEqualTo(ID));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "nosuch",
        "8b2e5c7a11112222333344445555666f",
        "8b2e5c7a-1111-2222-3333-44445555666",
        "8b2e5c7a-1111-2222-3333-44445555666f0",
        "8b2e5c7a-1111-2222-3333-44445555666g",
        "8b2e5c7a-1111-2222-3333-44445555666\uff11",
        "+b2e5c7a-1111-2222-3333-44445555666f",
        "8b2e5c7a01111-2222-3333-44445555666f",
        "------------------------------------",
      })
  void refusesEverythingElse(String text) {
    assertThat(SessionId.parse(text)).isEmpty();
  }
}
