package org.consulkv.http.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceListsTest {
  private static String list(String form, String separator, IntStream ids) {
    String instance =
        """
        {"Node":{"Node":"n","Meta":{"Node":"ü"}},"Service":{"ID":"%d","Proxy":{"ID":"9"}},"Checks":[{}]}\
        """;
    return form.formatted(ids.mapToObj(instance::formatted).collect(Collectors.joining(separator)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[%s]", "[\n  %s\n]\n", "{\"Tags\":[{}],\"Nodes\":[%s],\"Failovers\":0}"})
  void removesEverySubsetOfInstances(String form) throws IOException {
    Bytes body = Bytes.utf8(list(form, ",\n ", IntStream.range(0, 3)));
    for (int subset = 0; subset < 8; subset++) {
      int removed = subset;
      IntPredicate isRemoved = id -> (removed >> id & 1) == 1;
      Bytes left =
          InstanceLists.without(
              body, one -> one.node().equals("n") && isRemoved.test(Integer.parseInt(one.id())));
      var json = new ObjectMapper();
      assertThat(json.readTree(left.shared()))
          .isEqualTo(
              json.readTree(list(form, ",", IntStream.range(0, 3).filter(isRemoved.negate()))));
    }
  }
}
