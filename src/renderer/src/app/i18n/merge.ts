/** Messages by key, nested by namespace. */
export interface MessageTree {
  readonly [key: string]: string | MessageTree
}

/** Merges the catalogues of features. They may share a namespace, but a key has one owner. */
export function mergeMessages(trees: readonly MessageTree[]): MessageTree {
  const merged: Record<string, string | MessageTree> = {}
  for (const [key, value] of trees.flatMap((tree) => Object.entries(tree))) {
    const present = merged[key]
    if (present === undefined) merged[key] = value
    else if (typeof present === 'object' && typeof value === 'object') merged[key] = mergeMessages([present, value])
    else throw new Error(`The message key "${key}" is defined twice.`)
  }
  return merged
}
