package org.consulkv.spring;

import org.consulkv.spring.portable.AheadOfTimeCases;
import org.consulkv.testkit.tier.ProcessTier;

/// Runs the cases on Spring Boot 4.
@ProcessTier
class AheadOfTimeTest extends AheadOfTimeCases {}
