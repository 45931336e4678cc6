/**
 * The structural difference of two plain values. A patch is [value] (put in place), null (take away) or an object of
 * patches by key; array elements go by their index. Applying one shares every part that did not change.
 */
export type Patch = readonly [unknown] | { readonly [key: string]: Patch | null }

type Plain = Readonly<Record<string, unknown>>

const isPlain = (value: unknown): value is Plain =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array)

/** As an own property, whatever the key: one named __proto__ is data here. */
function assign(holder: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__')
    Object.defineProperty(holder, key, { value, enumerable: true, configurable: true, writable: true })
  else holder[key] = value
}

/** undefined: no difference. Keys whose value is undefined count as absent. */
export function diff(before: unknown, after: unknown): Patch | undefined {
  if (Object.is(before, after)) return undefined
  if (Array.isArray(before) && Array.isArray(after))
    return before.length === after.length ? diffItems(before, after) : [after]
  return isPlain(before) && isPlain(after) ? diffKeys(before, after) : [after]
}

function diffItems(before: readonly unknown[], after: readonly unknown[]): Patch | undefined {
  let patch: Record<string, Patch> | undefined
  for (let i = 0; i < after.length; i++) {
    const inner = diff(before[i], after[i])
    if (inner !== undefined) (patch ??= {})[i] = inner
  }
  return patch
}

function diffKeys(before: Plain, after: Plain): Patch | undefined {
  let patch: Record<string, Patch | null> | undefined
  let shared = 0
  // Not for-in: V8 then compiles this function again and again.
  for (const key of Object.keys(after)) {
    const value = after[key]
    if (value === undefined) continue
    const known = before[key]
    const isSame = Object.is(known, value)
    const isShared = isSame || (known !== undefined && Object.hasOwn(before, key))
    if (isShared) shared++
    const inner = isSame ? undefined : isShared ? diff(known, value) : ([value] as const)
    if (inner !== undefined) assign((patch ??= {}), key, inner)
  }
  const keys = Object.keys(before)
  if (keys.length === shared) return patch
  for (const key of keys)
    if (before[key] !== undefined && (after[key] === undefined || !Object.hasOwn(after, key)))
      assign((patch ??= {}), key, null)
  return patch
}

const isReplacement = (patch: Patch): patch is readonly [unknown] => Array.isArray(patch)

/** The value after the patch. `before` is left as it is. */
export function applyPatch(before: unknown, patch: Patch): unknown {
  if (isReplacement(patch)) return patch[0]
  if (Array.isArray(before)) {
    const items: unknown[] = [...(before as unknown[])]
    for (const [key, inner] of Object.entries(patch))
      if (inner !== null) items[Number(key)] = applyPatch(items[Number(key)], inner)
    return items
  }
  const copy: Record<string, unknown> = isPlain(before) ? { ...before } : {}
  for (const key of Object.keys(patch)) {
    const inner = patch[key] ?? null
    if (inner === null) delete copy[key]
    else assign(copy, key, applyPatch(copy[key], inner))
  }
  return copy
}

/**
 * Splits a patch into patches that, applied in turn, do the same. None changes more than `keysMax` items of one list.
 */
export function piecesOf(patch: Patch, keysMax: number): readonly Patch[] {
  if (isReplacement(patch)) return [patch]
  const entries = Object.entries(patch)
  if (entries.length > keysMax)
    return Array.from({ length: Math.ceil(entries.length / keysMax) }, (_, i) =>
      Object.fromEntries(entries.slice(i * keysMax, (i + 1) * keysMax)),
    )
  const split = entries.map(([key, inner]) => ({ key, pieces: inner === null ? [] : piecesOf(inner, keysMax) }))
  return [
    Object.fromEntries(split.map(({ key, pieces }) => [key, pieces[0] ?? null])),
    ...split.flatMap(({ key, pieces }) => pieces.slice(1).map((piece) => ({ [key]: piece }))),
  ]
}
