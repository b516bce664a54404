module hello

go 1.27

require keyledger.example/keyledger v0.0.0

replace keyledger.example/keyledger => ../../clients/go
