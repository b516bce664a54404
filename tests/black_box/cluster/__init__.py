"""Several nodes: joining, failover, faults and recovery."""
