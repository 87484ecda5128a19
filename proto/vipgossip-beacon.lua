-- SPDX-License-Identifier: MIT
-- Wireshark dissector of vipgossip's beacons [SPEC J1, J2], by which nodes find each other. It
-- works alone, or beside vipgossip.lua. The MAC is shown, not verified.

local beacon = Proto("vipgossip_beacon", "vipgossip beacon")

local HEADER_BYTES = 48
local REFUSALS = {[0] = "none", "unlisted", "full", "name in use"}
local WIDTHS = {[0xcc] = 1, [0xcd] = 2, [0xce] = 4, [0xcf] = 8}

local fields = {}
local function field(make, name, ...)
    fields[name] = make("vipgossip_beacon." .. name, ...)
end

field(ProtoField.uint8, "key_id", "Key id of the MAC", base.HEX)
field(ProtoField.uint32, "cluster", "Cluster", base.HEX)
field(ProtoField.uint32, "sender", "Sender", base.HEX)
field(ProtoField.uint64, "incarnation", "Incarnation of the sender", base.HEX)
field(ProtoField.uint64, "counter", "Counter")
field(ProtoField.bytes, "mac", "MAC (not verified)")
field(ProtoField.string, "name", "Name")
field(ProtoField.uint64, "priority", "Priority")
field(ProtoField.ipv4, "ipv4", "Address")
field(ProtoField.ipv6, "ipv6", "Address")
field(ProtoField.uint64, "swarm_key", "Key in its swarm", base.HEX)
field(ProtoField.uint64, "nonce", "Nonce", base.HEX)
field(ProtoField.uint64, "echo", "Echo", base.HEX)
field(ProtoField.uint64, "digest", "Digest", base.HEX)
field(ProtoField.uint64, "flags", "Flags (1: asks, 2: established, 4: yields)", base.HEX)
field(ProtoField.uint64, "refusal", "Refusal (1: unlisted, 2: full, 3: name in use)")
field(ProtoField.uint64, "forgotten", "Forgotten node", base.HEX)
field(ProtoField.uint64, "age", "Forgotten since (s)")
beacon.fields = fields

local malformed = ProtoExpert.new("vipgossip_beacon.malformed", "Malformed beacon",
                                  expert.group.MALFORMED, expert.severity.ERROR)
beacon.experts = {malformed}

-- The msgpack value at `at` [SPEC D7], and where the next begins. An array is a list of values; any
-- other has `range`, and an integer `number` too. Raises an error beyond the end of the datagram.
local function read(tvb, at)
    local first = tvb(at, 1):uint()
    if first < 0x80 or first == 0xc0 or first == 0xc2 or first == 0xc3 then
        return {range = tvb(at, 1), number = first < 0x80 and UInt64(first) or nil}, at + 1
    elseif WIDTHS[first] then
        local range = tvb(at + 1, WIDTHS[first])
        return {range = range, number = range:uint64()}, at + 1 + WIDTHS[first]
    elseif first == 0xc4 or first == 0xc5 then
        local width = first - 0xc3
        local length = tvb(at + 1, width):uint()
        return {range = tvb(at + 1 + width, length)}, at + 1 + width + length
    end
    assert(first == 0xdc or (first >= 0x90 and first <= 0x9f))
    local array, count = {}, first == 0xdc and tvb(at + 1, 2):uint() or first - 0x90
    at = at + (first == 0xdc and 3 or 1)
    for index = 1, count do
        array[index], at = read(tvb, at)
    end
    return array, at
end

local function add_number(tree, name, value)
    tree:add(fields[name], value.range, assert(value.number))
end

local function add_address(tree, value)
    tree:add(fields[value.range:len() == 4 and "ipv4" or "ipv6"], value.range)
end

local function add_contact(tree, title, contact)
    local name = contact[1].range
    local subtree = tree:add(beacon, name, title .. ": " .. name:string())
    subtree:add(fields.name, name)
    add_number(subtree, "priority", contact[2])
    for _, address in ipairs(contact[3]) do
        add_address(subtree, address)
    end
    add_number(subtree, "swarm_key", contact[4])
end

-- Returns what is said of it in the column Info.
local function dissect_body(tvb, tree)
    local body, stop = read(tvb, HEADER_BYTES)
    assert(stop == tvb:len())
    add_contact(tree, "Sender", body[1])
    for index, name in ipairs({"nonce", "echo", "digest", "flags", "refusal"}) do
        add_number(tree, name, body[index + 1])
    end
    if body[7].range:len() > 0 then
        add_address(tree:add(beacon, body[7].range, "Host that has the name"), body[7])
    end
    for _, contact in ipairs(body[8]) do
        add_contact(tree, "Live node", contact)
    end
    for _, tombstone in ipairs(body[9]) do
        add_number(tree, "forgotten", tombstone[1])
        add_number(tree, "age", tombstone[2])
    end
    local refusal = body[6].number:tonumber()
    return body[1][1].range:string() .. (body[3].number == UInt64(0) and " calls" or " replies") ..
        (refusal > 0 and ", refuses: " .. REFUSALS[refusal] or "")
end

local function dissect(tvb, pinfo, tree)
    if tvb:len() < HEADER_BYTES or tvb(0, 3):raw() ~= "vd\1" then
        return false
    end
    local subtree = tree:add(beacon, tvb())
    for _, part in ipairs({{"key_id", 3, 1}, {"cluster", 4, 4}, {"sender", 8, 4},
                           {"incarnation", 16, 8}, {"counter", 24, 8}, {"mac", 32, 16}}) do
        subtree:add(fields[part[1]], tvb(part[2], part[3]))
    end
    local good, said = pcall(dissect_body, tvb, subtree)
    if not good then
        subtree:add_proto_expert_info(malformed)
    end
    pinfo.cols.protocol = "vipgossip"
    pinfo.cols.info = "beacon: " .. (good and said or "malformed")
    return true
end

beacon:register_heuristic("udp", dissect)
