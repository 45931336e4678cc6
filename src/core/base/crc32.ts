/**
 * CRC-32 as in IEEE 802.3, four bytes at a time ("slicing", Kounavis and Berry 2008). Node has one that is faster for
 * much data.
 */
const TABLES = new Uint32Array(4 * 256)
for (let i = 0; i < TABLES.length; i++) {
  const before = i < 256 ? i : (TABLES[i - 256] as number)
  let value = before
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1
  TABLES[i] = value
}

/** `before`: the checksum of the bytes before these, or a seed. */
export function crc32(bytes: Uint8Array, before = 0): number {
  const tables = TABLES
  const { length } = bytes
  let crc = ~before
  let at = 0
  for (; at + 4 <= length; at += 4) {
    crc ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24)
    crc =
      (tables[768 + (crc & 0xff)] as number) ^
      (tables[512 + ((crc >>> 8) & 0xff)] as number) ^
      (tables[256 + ((crc >>> 16) & 0xff)] as number) ^
      (tables[crc >>> 24] as number)
  }
  for (; at < length; at++) crc = (crc >>> 8) ^ (tables[(crc ^ (bytes[at] as number)) & 0xff] as number)
  return ~crc >>> 0
}
