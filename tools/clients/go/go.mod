module keyledger.example/keyledger

go 1.19
