"""The parts of tools/bench/fleet, and of tools/bench/verify --edge."""
