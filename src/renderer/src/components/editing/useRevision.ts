import { watch } from 'vue'
import type { ResourceItem } from '#contract/resources'
import { ok, type Result } from '#core/base'
import { useConsole } from '../../composables'

/** By kind. The rows that appear together share one call. */
const listings = new Map<string, Promise<Result<readonly ResourceItem[]>>>()

/** The revision of an entry as the user last saw it. It is read again whenever `shown` changes. */
export function useRevision(kind: string, id: () => string, shown: () => unknown) {
  const client = useConsole()
  function list(): Promise<Result<readonly ResourceItem[]>> {
    const shared = listings.get(kind) ?? client.call('resources.list', { kind })
    listings.set(kind, shared)
    queueMicrotask(() => listings.delete(kind))
    return shared
  }
  let listing = list()
  const refresh = (): void => void (listing = list())
  watch(() => JSON.stringify(shown()), refresh)

  async function revision(): Promise<Result<string>> {
    const listed = await listing
    const seen =
      listed.ok && (listed.value.find((each) => each.id === id()) ?? listed.value.find(({ name }) => name === id()))
    const item = seen ? ok(seen) : await client.call('resources.get', { kind, name: id() })
    return item.ok ? ok(item.value.revision) : item
  }
  return { revision, refresh }
}
