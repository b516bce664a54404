-- redis_guard.lua for a customer who also has a monthly quota. A check takes from both limits or
-- from neither.
-- KEYS: the key, named by its token's digest.
-- ARGV: workspace, scope, the end of this month in seconds (scripts have no calendar).
local key = redis.call('HMGET', KEYS[1], 'workspace', 'scopes', 'customer', 'id', 'owner',
    'revoked', 'expires')
if not key[1] then return {'unknown'} end
local now, month = redis.call('TIME')[1], ARGV[3]
if key[6] then return {'revoked'} end
if key[7] and tonumber(key[7]) <= tonumber(now) then return {'expired'} end
if key[1] ~= ARGV[1] then return {'wrong_workspace'} end
if not string.find(key[2], ',' .. ARGV[2] .. ',', 1, true) then return {'insufficient_scope'} end

local customer = redis.call('HMGET', key[3], 'plan', 'limit', 'suspended', 'second', 'checks',
    'quota', month)
if customer[3] then return {'suspended'} end
local limit, quota = tonumber(customer[2]), tonumber(customer[6])
local checks = (customer[4] == now and customer[5] or 0) + 1
local used = (customer[7] or 0) + 1
if checks > limit then return {'rate_limited'} end
if used > quota then return {'quota_exceeded'} end

redis.call('HSET', key[3], 'second', now, 'checks', checks, month, used)
redis.call('HINCRBY', KEYS[1], math.floor(now / 86400), '1')
return {'valid', key[4], key[5], key[2], customer[1], limit, limit - checks, now + 1, quota,
    quota - used, month - now}
