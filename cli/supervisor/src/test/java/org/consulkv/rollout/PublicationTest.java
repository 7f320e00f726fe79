package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PublicationTest {
  @Test
  void survivesItsNotes() {
    var plain = Publication.of("", "p", false, new Revision("a", 1L << 40), 2);
    Publication full =
        plain
            .refusing(new Publication.Refusal(new Revision("b", 7), 1, "line \"1\"\nä"))
            .stopping(new Publication.Stop("c", 8, "web fails", true))
            .proving(new Revision("p", 2))
            .adopting(List.of(new Revision("x", 3)))
            .faulting("full")
            .inCluster("one");

    assertThat(Publication.parse(plain.toNotes())).contains(plain);
    assertThat(Publication.parse(full.toNotes())).contains(full);
  }

  @Test
  void ignoresOtherNotes() {
    for (String notes : List.of("", "text", "[]", "null", "{", "{\"Version\":\"a\"}")) {
      assertThat(Publication.parse(notes)).as(notes).isEmpty();
    }
  }

  @Test
  void shortensAReasonBetweenCharacters() {
    String face = Character.toString(0x1F600);

    assertThat(Publication.shortened(face.repeat(601))).isEqualTo(face.repeat(600) + "...");
  }
}
