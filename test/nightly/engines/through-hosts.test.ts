/** Every engine behind a jump host and a host, and asked as each of the other engines. */
import { expect, onTestFinished, test } from 'vitest'
import { engineOf, ENGINES } from '#console/engines'
import { KINDS } from '../../integration/engines/support/all'
import { watch } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'

for (const { name, members, isInstalled, start } of KINDS) {
  test.skipIf(!mayHaveHosts() || !isInstalled())(
    `${name} is watched through SSH, and named to whoever takes it for another engine`,
    async () => {
      const cluster = await start()
      onTestFinished(() => cluster.close())
      const hosts = startHosts(1, 1)
      const target = cluster.target()
      const watched = await watch({ ...target, via: 'host1', sshConfig: hosts.config })
      const untilAll = (reachability: string) =>
        watched.untilSeen(
          `${members} members are ${reachability}`,
          ({ moment }) => moment.observations.filter((each) => each.reachability === reachability).length === members,
        )
      expect((await untilAll('ok')).moment.observations.map(({ source }) => source.path)).toEqual(
        Array(members).fill('ssh'),
      )
      await watched.untilSaid(/^Writes go on\./)

      hosts.act('stop', 'jump1')
      expect((await untilAll('tunnel-down')).derivation.state).toBe('unknown')
      hosts.act('start', 'jump1')
      await untilAll('ok')

      const own = engineOf(target)
      // An engine with an address option cannot be given an endpoint.
      for (const { id } of ENGINES.filter((each) => each !== own && each.addressOption === undefined)) {
        const { steps } = value(
          await watched.client.call('engines.probe', {
            target: { engine: id, endpoints: target.endpoints.slice(0, 1), tls: null, auth: null },
          }),
        )
        expect(steps.at(-1), `as ${id}`).toMatchObject(
          // A MariaDB is accepted at a mysql:// address, so only the login is missing.
          own?.id === 'mariadb' && id === 'mysql'
            ? { code: 'auth-failed' }
            : { code: 'wrong-engine', text: expect.stringContaining(own?.name ?? '?') as string },
        )
      }

      await cluster.breakOne()
      await watched.untilFiring('node-failed')
    },
  )
}
