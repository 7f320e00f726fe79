import org.consulkv.spring.portable.AheadOfTimeCases;

/// Runs the cases on Spring Boot 3.
class AheadOfTimeOnBoot3Test extends AheadOfTimeCases {}
