module keyledger.example/keyledger

go 1.26
