/**
 * The kinds without consensus on SSH hosts, by the command line alone. They use hosts as Raft does, so this runs only
 * with VARIANTS=all.
 */
import { expect, it } from 'vitest'
import { hasConfigurationGroup, PROTOCOL_NAMES, PROTOCOLS } from '#managed/core/protocols'
import { ALL_VARIANTS } from '../../variants'
import { temporaryFolder } from '../support/folders'
import { run } from '../support/quorate'
import { mayHaveHosts, startHosts } from '../support/ssh-hosts'

const KINDS = PROTOCOL_NAMES.filter((name) => hasConfigurationGroup(name) || PROTOCOLS[name].leaderless)

it.runIf(ALL_VARIANTS && mayHaveHosts()).each(KINDS)(
  '%s on hosts is taken up by another console, and goes on without a member',
  async (protocol) => {
    const { config } = startHosts(3, 1)
    const [first, second] = [temporaryFolder(), temporaryFolder()]
    const done = async (data: string, line: string): Promise<string> => {
      const ended = await run(...line.split(' '), '--data', data)
      expect(ended, line).toMatchObject({ code: 0 })
      return ended.stdout
    }
    await done(
      first,
      `cluster up west --protocol ${protocol} --witnesses ${hasConfigurationGroup(protocol) ? 2 : 0} --hosts host1,host2,host3 --ssh-config ${config}`,
    )
    await done(second, `cluster attach host2 --ssh-config ${config}`)
    await done(second, 'cluster fault kill n1')
    await done(second, 'data put cart milk --consistency read-your-writes --session ann --timeout 60')
    expect(await done(second, 'data get cart --consistency read-your-writes --session ann --timeout 60')).toContain(
      'milk',
    )
    await done(second, 'cluster remove west --yes')
  },
)
