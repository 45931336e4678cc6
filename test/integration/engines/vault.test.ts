import { expect, test } from 'vitest'
import { isInstalled } from './support/hashicorp'
import { expectValuesOfApi, failLeader, watched } from './support/hashicorp-stories'
import { expectPlansChangeNothing } from './support/planning'
import { watch } from './support/watched'

test.skipIf(!isInstalled('vault'))(
  'Vault: one address shows three members; the leader is killed, and returns sealed',
  async () => {
    const { cluster, console } = await watched('vault')
    await expectValuesOfApi(cluster, console)
    await expectPlansChangeNothing(await watch(cluster.target(cluster.tokens.root)), () => cluster.leader())
    const killed = await failLeader(cluster, console, 'kill')

    cluster.servers.restart(killed)
    const { derivation } = await console.untilFiring('vault.sealed')
    expect(derivation).toMatchObject({ state: 'at-risk', margin: { answering: 3, agreeing: 2, canLose: 0 } })
  },
)
