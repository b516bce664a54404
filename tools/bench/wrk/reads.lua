-- Reads that a majority confirms, of one key:
--     wrk -s reads.lua URL -- PATH ROOT_TOKEN_FILE
dofile("result.lua")

local asked

function init(arguments)
    local file = assert(io.open(arguments[2]))
    local token = file:read("*l")
    file:close()
    asked = "GET " .. arguments[1] .. " HTTP/1.1\r\nHost: " .. wrk.headers["Host"] ..
        "\r\nAuthorization: Bearer " .. token .. "\r\nX-Ledger-At-Least: latest\r\n\r\n"
end

function request()
    return asked
end
