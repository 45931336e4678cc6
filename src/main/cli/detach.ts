/** `quorate cluster detach NAME`. */
import { EXIT } from './exit-codes'
import { failed, stripControlCharacters, printed, type Outcome } from './outcome'
import { withConsole } from './managed-clusters'

const HISTORY_RETAINED =
  'Its history, incidents and alert rules are kept, and attaching it again finds them. To delete them, repeat this with --delete-history.'
const HISTORY_DELETED = 'Its history, incidents and alert rules are deleted.'

export const detach = (dataDirectory: string, name: string, deleteHistory: boolean): Promise<Outcome> =>
  withConsole(
    dataDirectory,
    async (client) => {
      const [listed, detached] = await Promise.all([
        client.call('clusters.list', {}),
        client.call('engines.detached', {}),
      ])
      if (!listed.ok) return failed(listed.error)
      const attached = listed.value.filter(({ isManaged }) => !isManaged)
      const known = [...attached, ...(deleteHistory && detached.ok ? detached.value.toReversed() : [])]
      const found = known.find((each) => each.id === name) ?? known.find((each) => each.name === name)
      const hint =
        attached.length === 0
          ? 'No cluster is attached by its address.'
          : `These are attached: ${attached.map((each) => each.name).join(', ')}.`
      if (found === undefined)
        return failed({ code: 'not-found', message: `No attached cluster is called ${name}.`, hint })
      const dependents = []
      for (const each of attached) {
        const dependency = await client.call('dependencies.get', { clusterId: each.id })
        if (dependency.ok && dependency.value.on === found.id) dependents.push(each)
      }
      const done = await client.call('engines.detach', { clusterId: found.id, deleteHistory })
      if (!done.ok) return failed(done.error)
      const text = `${found.name} is detached. Its members were not touched.\n${deleteHistory ? HISTORY_DELETED : HISTORY_RETAINED}${dependents.map((each) => `\n${each.name} no longer depends on it, so its margin leaves it out.`).join('')}`
      return printed(stripControlCharacters(text), EXIT.ok, {
        cluster: { id: found.id, name: found.name, engine: found.engine },
        history: deleteHistory ? 'deleted' : 'kept',
      })
    },
    { onlyLooks: true },
  )
