/**
 * The Lua script by which a proxy chooses the one server that it leads to. HAProxy's own checks cannot do that: they
 * have no memory, end at a reload, and give a handshake only one interval. It expects the table `settings` before it.
 */
import { shellQuote } from '#main/ssh'

/** What the proxy has decided. It outlasts reloads and restarts, and former workers follow it. */
export const MEMORY_FILE = 'memory'

/**
 * Returns the shell command that prepares the memory. With a server, the proxy goes on leading there. Without, it keeps
 * what it knows, but leads nowhere until the authority or a console has spoken.
 */
export const primeCommand = (server: string | null): string =>
  server === null ? `printf 0 1<>${MEMORY_FILE}` : `echo ${shellQuote(`100 ${server} -1`)} >${MEMORY_FILE}`

export const SCRIPT = String.raw`
local TICK_MS, SETTLE_MS, FRESH_MS, HANG_MS = 20, 1500, 3000, 9000
local BACKOFF_MS, RETRY_MS, PAUSE_MS_MAX, CONNECTION_MS_MAX, PATIENCE_MS_MAX = 50, 1000, 5000, 60000, 120000
local REPLY_BYTES_MAX, REPLY_BYTES_PER_MS = 1048576, 100
local NOBODY, NO_EPOCH, OFFERED = '-', -1, 'offered'
local authority = settings.authority

-- isOpen: false after a start, until the authority or a console has spoken. isFollowing: the authority has named a
-- server once. abandoned: the servers that it has left, and that have not denied the role since. isDenied: the
-- current one denies it. epoch: the last that the authority is known to have given. isOffered: a console has put the
-- current one in the place of the server of that epoch.
local memory = { isOpen = false, isFollowing = false, current = NOBODY, epoch = NO_EPOCH, abandoned = {} }
local stored, startedAt, served
local isStopping, hasHeardConsole = false, false
local roles, voters = {}, {}

local function now()
  local time = core.now()
  return time.sec * 1000 + time.usec // 1000
end

local function servers() return core.backends.main.servers end

local function hasAny(text, parts)
  for _, part in ipairs(parts) do if text:find(part, 1, true) then return true end end
  return false
end

local function matchesAll(text, patterns)
  for _, pattern in ipairs(patterns or {}) do if not text:find(pattern) then return false end end
  return patterns ~= nil
end

local function recall()
  local file = io.open('${MEMORY_FILE}')
  if not file then return end
  local line = file:read('l') or ''
  file:close()
  local isOpen, isFollowing, isDenied, current, epoch, rest = line:match('^(%d)(%d)(%d) (%S+) (%-?%d+)(.*)')
  if not isOpen or line == stored then return end
  stored = line
  memory = { isOpen = isOpen == '1', current = current, epoch = tonumber(epoch), abandoned = {} }
  memory.isFollowing, memory.isDenied = isFollowing == '1' and authority ~= nil, isDenied == '1'
  for name in rest:gmatch('%S+') do memory.abandoned[name] = true end
  memory.isOffered = memory.abandoned[OFFERED]
end

-- Overwrites the first line in place, which works on a full disk. Former workers of earlier releases read it too.
local function remember()
  local flags = (memory.isOpen and 1 or 0) .. (memory.isFollowing and 1 or 0) .. (memory.isDenied and 1 or 0)
  local words = { flags, memory.current, memory.epoch, memory.isOffered and OFFERED or nil }
  for _, name in ipairs(settings.servers) do if memory.abandoned[name] then words[#words + 1] = name end end
  local line = table.concat(words, ' ')
  local file = line ~= stored and io.open('${MEMORY_FILE}', 'r+')
  if not file then return end
  file:write(line .. '\n')
  if file:close() then stored = line end
end

local function isFresh(probe) return probe ~= nil and probe.heardAt ~= nil and now() - probe.heardAt < FRESH_MS end
local function denies(name) return roles[name] ~= nil and roles[name].denies == true end
local function deniesNow(name) return isFresh(roles[name]) and denies(name) end
local function isWanted(probe) return authority ~= nil or probe.server == memory.current end
local function hadItsTurn(probe) return probe == nil or probe.wasEverAsked or now() - startedAt > SETTLE_MS end

-- Where members vote for themselves, one without the lock claims nothing.
local function claims(name)
  local probe = roles[name]
  return isFresh(probe) and not denies(name) and (not probe.votes or probe.vote ~= nil)
end

local function hasLapsed(name) return hadItsTurn(roles[name]) and not claims(name) end

local function isDown(name)
  local server = servers()[name]
  return server == nil or (hasLapsed(name) and server:get_stats().status:find('^DOWN') ~= nil)
end

-- Returns the server that the authority names, and its epoch. NOBODY stands for an address that is no server.
local function named()
  local best, bestEpoch
  for _, one in ipairs(voters) do
    local vote, count = isFresh(one) and one.vote, 0
    if vote and vote.name then
      for _, other in ipairs(voters) do
        local its = isFresh(other) and other.vote
        if its and (its.name == vote.name or (not its.name and its.epoch == vote.epoch)) then count = count + 1 end
      end
      local isBetter = not best or vote.epoch > bestEpoch or (vote.epoch == bestEpoch and vote.name == memory.current)
      if count >= authority.needed and isBetter then best, bestEpoch = vote.name, vote.epoch end
    end
  end
  return best and (servers()[best] and best or NOBODY), bestEpoch
end

local function isSettled()
  for _, probe in ipairs(authority and settings.probes or {}) do if not hadItsTurn(probe) then return false end end
  return true
end

-- Whether a voter has a later epoch, which the others will adopt.
local function isOutranked(epoch)
  for _, probe in ipairs(voters) do
    if isFresh(probe) and probe.vote and probe.vote.epoch > epoch then return true end
  end
  return false
end

local function hasRival(name)
  for other in pairs(roles) do
    if other ~= name and not memory.abandoned[other] and not hasLapsed(other) then return true end
  end
  return false
end

local function moveTo(name, epoch, isOffered)
  if name ~= memory.current then
    memory.abandoned[memory.current], memory.abandoned[name] = true, nil
    local probe = roles[name]
    if probe and not (authority and isFresh(probe)) then probe.denies, probe.wasAsked = nil, nil end
    memory.isDenied = denies(name)
  end
  memory.isOpen, memory.current, memory.epoch, memory.isOffered = true, name, epoch, isOffered
end

-- Whether a naming is news, and not the echo of one that has been replaced.
local function isNews(name, epoch)
  local isLater = memory.epoch ~= NO_EPOCH and epoch > memory.epoch
  local current, isAbandoned = memory.current, memory.abandoned[name]
  if name == NOBODY then return isLater and memory.isFollowing end
  -- A lower epoch for the same server: the authority has lost its epochs, and counts anew.
  if name == current then return epoch >= memory.epoch or (isSettled() and not isOutranked(epoch)) end
  if not hadItsTurn(roles[name]) or deniesNow(name) then return false end
  if isLater then return true end
  if memory.epoch == NO_EPOCH then return claims(name) or not isAbandoned end
  if not claims(name) then return false end
  -- A standby cluster fails over within its epoch.
  local isHeir = memory.isOffered or current == NOBODY or (not isAbandoned and hasLapsed(current))
  if epoch == memory.epoch and isHeir then return true end
  -- Otherwise the members must bear it out. Silence is no evidence: only a console has witnesses of a failure.
  local isVacant = denies(current) or (current ~= NOBODY and not servers()[current])
  return isVacant and isSettled() and not isOutranked(epoch) and not hasRival(name)
end

-- Whether the console's answer counts. Against an authority, it needs an epoch that the proxy has missed. Otherwise it
-- counts while that is silent or not followed, or names a member that is gone and that the console has replaced.
local function isTaken(name, strength, epoch)
  local current, naming, isReplacing = memory.current, named(), strength == 'replacing'
  if not memory.isFollowing then return true end
  if denies(name) then return false end
  local hasMissed = epoch > memory.epoch and not memory.abandoned[name] and (not memory.isOpen or hasLapsed(current))
  local isStranded = epoch >= memory.epoch and naming == current and deniesNow(current)
  if claims(name) and (hasMissed or isStranded) then return true end
  if strength == 'stale' then return false end
  if isReplacing then return naming ~= current or not claims(current) end
  if memory.abandoned[name] or (naming == current and naming ~= NOBODY) then return false end
  local isBehind = epoch < memory.epoch and (epoch ~= NO_EPOCH or naming ~= nil)
  return not isBehind or denies(current) or isDown(current)
end

-- Silence closes nothing: only a move or a denial does.
local function apply()
  local serving = table.concat({ memory.current, tostring(memory.isOpen), tostring(memory.isDenied) }, ' ')
  if serving == served then return end
  served = serving
  for name, server in pairs(servers()) do
    local stays = name == memory.current and not memory.isDenied
    if not isStopping then server:set_weight(stays and memory.isOpen and '100' or '0') end
    if not stays then server:shut_sess() end
  end
end

local function decide()
  recall()
  if not isStopping then
    local name, epoch = named()
    -- After a start, the console may know a later epoch than the memory and the authority.
    if name and (memory.isOpen or hasHeardConsole or now() - startedAt > 2 * SETTLE_MS) then
      if isNews(name, epoch) then moveTo(name, epoch, false) end
      memory.isFollowing = memory.isFollowing or (memory.isOpen and name ~= NOBODY)
    end
    local probe = roles[memory.current]
    if not probe or probe.wasAsked then memory.isDenied = denies(memory.current) end
    remember()
  end
  apply()
end

local function voteIn(reply, probe)
  local text = reply:match(authority.section)
  local epoch = text and math.tointeger(tonumber(text:match(authority.epoch) or '') or 0.5)
  if not epoch or matchesAll(text, authority.abstains) then return nil end
  if matchesAll(text, authority.switching) then return { epoch = epoch } end
  if not authority.address then return { name = probe.server, epoch = epoch } end
  local host, port = text:match(authority.address)
  local address = host and (host .. ':' .. port):lower()
  return address and { name = settings.aliases[address] or address, epoch = epoch }
end

local function hangUp(probe)
  if probe.socket then pcall(probe.socket.close, probe.socket) end
  probe.socket = nil
end

-- Returns the complete reply, or nil and whether anything arrived.
local function ask(probe, check)
  local request = check.send .. (check.farewell or '')
  if probe.socket then
    probe.socket:settimeout(FRESH_MS // 1000)
  else
    probe.socket, probe.connectedAt, request = core.tcp(), now(), (check.login or '') .. request
    probe.socket:settimeout((check.staysOpen and FRESH_MS or HANG_MS) // 1000)
    if not probe.socket:connect(table.unpack(probe.to)) then return nil end
    -- A request that was given up may still hold a thread there. So the longer a member hangs, the longer it gets.
    local patienceMs = math.min(PATIENCE_MS_MAX, HANG_MS + now() - probe.waitsSince)
    if not check.staysOpen then probe.socket:settimeout(patienceMs // 1000) end
  end
  probe.socket:send(request)
  local parts, size = {}, 0
  while size < REPLY_BYTES_MAX do
    local part = probe.socket:receive(check.staysOpen and '*l' or 512)
    if not part then break end
    parts[#parts + 1], size = check.staysOpen and part .. '\r\n' or part, size + #part + 2
    if check.staysOpen and hasAny(parts[#parts], check.complete) then break end
  end
  local reply = table.concat(parts)
  return hasAny(reply, check.complete) and reply or nil, size > 0
end

-- Asks once, and returns the pause. A slow or long reply prolongs it, so a busy member is asked less.
local function poll(probe, check)
  local askedAt = now()
  probe.waitsSince = probe.waitsSince or askedAt
  local isAnswered, reply, hasBytes = pcall(ask, probe, check)
  reply = isAnswered and reply or nil
  local tookMs = now() - askedAt
  if reply or tookMs < FRESH_MS - RETRY_MS then probe.waitsSince = nil end
  -- A reply is as old as its request.
  probe.wasAsked, probe.wasEverAsked, probe.heardAt = true, true, reply and askedAt
  probe.vote = reply and probe.votes and voteIn(reply, probe)
  if reply and probe.server then
    probe.denies = hasAny(reply, check.deposed)
    if probe.denies then memory.abandoned[probe.server] = nil end
  end
  local isUseful = reply and (probe.server or probe.vote)
  if not isUseful or not check.staysOpen or now() - probe.connectedAt > CONNECTION_MS_MAX then hangUp(probe) end
  decide()
  probe.failures = isUseful and 0 or math.min(4, (probe.failures or 0) + 1)
  local leastMs = math.max(check.intervalMs, hasBytes and not isUseful and RETRY_MS or probe.failures * BACKOFF_MS)
  return math.min(PAUSE_MS_MAX, math.max(leastMs, tookMs, #(reply or '') // REPLY_BYTES_PER_MS))
end

for _, probe in ipairs(settings.probes) do
  if probe.server then roles[probe.server] = probe end
  if probe.votes then voters[#voters + 1] = probe end
  core.register_task(function()
    while not isStopping do
      if isWanted(probe) then
        local _, pauseMs = pcall(poll, probe, probe.server and settings.role or authority.request)
        core.msleep(math.type(pauseMs) and pauseMs or RETRY_MS)
      else
        hangUp(probe)
        probe.waitsSince = nil
        core.msleep(TICK_MS)
      end
    end
    hangUp(probe)
  end)
end

core.register_init(function()
  startedAt = now()
  recall()
  apply()
end)

core.register_task(function()
  while true do
    isStopping = core.get_info().Stopping ~= 0
    pcall(decide)
    core.msleep(isStopping and 2 * TICK_MS or 5 * TICK_MS)
  end
end)

core.register_cli({ 'steering', 'lead' }, 'steering lead <server> <stale|current|replacing> <from> <epoch|unknown>',
  function(_, _, _, name, strength, from, offeredEpoch)
    if from ~= memory.current or not isSettled() then return end
    local epoch = math.tointeger(tonumber(offeredEpoch or '') or NO_EPOCH) or NO_EPOCH
    local isRefuted = deniesNow(name) and claims(from)
    if servers()[name] and name ~= from and not isRefuted and isTaken(name, strength, epoch) then
      local latest = memory.isFollowing and math.max(epoch, memory.epoch) or epoch
      moveTo(name, latest, epoch < latest)
    end
    memory.isOpen, hasHeardConsole = memory.isFollowing or isRefuted or name == memory.current, true
    decide()
  end)

core.register_cli({ 'steering', 'show' }, 'steering show', function(applet)
  local lines = { table.concat({ 'steering', memory.current, memory.isOpen and 'open' or '',
    memory.isFollowing and 'following' or '', named() == memory.current and 'named' or '',
    isSettled() and 'settled' or '' }, ' ') }
  local naming = named()
  if naming and naming ~= memory.current and naming ~= NOBODY then lines[2] = 'ignored ' .. naming end
  for _, probe in ipairs(settings.probes) do
    local isHeard = isFresh(probe) and (probe.server or probe.vote)
    lines[#lines + 1] = isWanted(probe) and table.concat({ 'probe', probe.server or probe.name,
      probe.wasAsked and 'asked' or '', isHeard and 'heard' or '', probe.denies and 'denies' or '',
      probe.isAtServer and probe.waitsSince and now() - probe.waitsSince > HANG_MS and 'hangs' or '' }, ' ') or nil
  end
  applet:send(table.concat(lines, '\n') .. '\n')
end)
`
