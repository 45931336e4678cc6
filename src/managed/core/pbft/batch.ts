/**
 * Encoding of a PBFT batch, which is a list of items. The empty batch is the paper's null request.
 *
 * A batch _item_ is a client `command`, a `marker` (a no-op that linearizable reads wait for) or a `repeat` (a client's
 * retry of an executed command).
 */
import { ByteReader, ByteWriter, toHex } from '#core/base'
import type { Group } from './group'
import { BATCH_ITEMS_MAX } from './limits'
import type { Item, ItemKind } from './types'

/** The array index is the encoded value: append only. */
const KINDS: readonly ItemKind[] = ['command', 'marker', 'repeat']
/** Length of the digest prefix that identifies a request. */
export const ID_BYTES = 16
/** The most bytes that an item's kind and length take. */
export const ITEM_OVERHEAD_BYTES = 9
export const EMPTY_BATCH = Uint8Array.of(0)

export function makeItem(group: Group, kind: ItemKind, data: Uint8Array): Item {
  return { kind, data, id: toHex(group.itemDigest(KINDS.indexOf(kind), data).slice(0, ID_BYTES)) }
}

export function encodeBatch(items: readonly Item[]): Uint8Array {
  const writer = new ByteWriter()
  return writer.list(items, ({ kind, data }) => writer.byte(KINDS.indexOf(kind)).sized(data)).bytes
}

/** Never throws, and returns null if the bytes are malformed. Item data is a view of the input, not a copy. */
export function decodeBatch(group: Group, bytes: Uint8Array): Item[] | null {
  const reader = new ByteReader(bytes)
  const count = reader.varint()
  // An item takes at least two bytes: kind and length.
  if (count > BATCH_ITEMS_MAX || count * 2 > reader.left) return null
  const items: Item[] = []
  for (let i = 0; i < count; i++) {
    const kind = KINDS[reader.byte()]
    const data = reader.sized()
    if (reader.failed || kind === undefined) return null
    items.push(makeItem(group, kind, data))
  }
  return reader.finished ? items : null
}
