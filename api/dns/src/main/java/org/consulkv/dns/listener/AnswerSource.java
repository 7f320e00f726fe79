package org.consulkv.dns.listener;

import java.util.function.Supplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.answer.CatalogAnswers;
import org.consulkv.dns.answer.SharedAnswers;
import org.consulkv.dns.answer.TokenWarnings;
import org.consulkv.dns.answer.ViewAnswers;
import org.jspecify.annotations.Nullable;

/// Where the answers of an agent come from.
///
/// @param config returns the agent's current configuration
/// @param token returns the secret of the agent's token for DNS
/// @param catalog null on a client agent
/// @param views null for a server that has no other agents to ask
public record AnswerSource(
    Supplier<AgentConfig> config,
    Supplier<String> token,
    @Nullable CatalogAnswers catalog,
    @Nullable ViewAnswers views,
    SharedAnswers shared,
    TokenWarnings warnings) {}
