package org.consulkv.http.agent;

import static org.consulkv.state.agentless.AgentlessNode.NAME;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.agent.definition.DefinitionBodyReader;
import org.consulkv.http.discovery.catalog.RegisterRoutes;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.server.engine.operation.WriteSubject;

/// The subjects of the registration routes. An ID can move between the local state and the
/// agentless instances, so both count as those of the virtual node.
final class RegistrySubjects {
  static final WriteSubjects REGISTER_SERVICE =
      WriteSubjects.ofBody(
          _ -> false,
          body -> {
            var definition = DefinitionBodyReader.readService(body);
            List<WriteSubject> all = new ArrayList<>();
            all.add(WriteSubject.instance(NAME, definition.service().id()));
            definition.checks().forEach(check -> all.add(WriteSubject.check(NAME, check.id())));
            return all;
          });

  static final WriteSubjects DEREGISTER_SERVICE =
      WriteSubjects.ofTarget(
          _ -> true, request -> List.of(WriteSubject.instance(NAME, request.restText()).givenUp()));

  static final WriteSubjects MAINTAIN_SERVICE =
      WriteSubjects.ofTarget(
          _ -> true,
          request ->
              List.of(
                  WriteSubject.maintenance(
                      NAME, request.restText(), RegisterRoutes.enable(request))));

  static final WriteSubjects REGISTER_CHECK =
      WriteSubjects.ofBody(
          _ -> false,
          body -> List.of(WriteSubject.check(NAME, DefinitionBodyReader.readCheck(body).id())));

  static final WriteSubjects DEREGISTER_CHECK =
      WriteSubjects.ofTarget(
          _ -> true, request -> List.of(WriteSubject.check(NAME, request.restText()).givenUp()));

  private RegistrySubjects() {}
}
