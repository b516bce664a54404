-- Checks of keys, drawn at random from a file that has one a line:
--     wrk -s better_auth.lua URL -- KEYS SEED
dofile("result.lua")

local keys = {}

function init(arguments)
    for key in io.lines(arguments[1]) do keys[#keys + 1] = key end
    math.randomseed(tonumber(arguments[2]))
end

function request()
    return wrk.format("POST", "/", nil, keys[math.random(#keys)])
end
