/**
 * Three members of MariaDB with Galera on loopback. They begin with copies of one data folder, so none needs a full
 * state transfer.
 */
import { chmodSync } from 'node:fs'
import { GALERA_PROVIDER, galeraOptions } from '#test/recipes/mysql-family'
import { grantOfManual, COPIER, MariadbServers, NUMBERS, SHOP } from './mariadb'
import { installed } from './servers'

/**
 * Before an incremental transfer, Galera runs a script that only hands the position over. That of rsync takes seconds
 * for it.
 */
const HAND_OVER = `#!/bin/sh
while [ $# -gt 0 ]; do
  case $1 in --role) role=$2;; --address) address=$2;; --gtid) gtid=$2;; --gtid-domain-id) domain=$2;; esac
  shift
done
note=$HOME/position-\${address##*:}
if [ "$role" = donor ]; then echo "$gtid $domain" > "$note"; echo "done $gtid"; exit; fi
rm -f "$note"
echo "ready $address"
until [ -s "$note" ]; do sleep 0.05; done
cat "$note"
`

export const hasGalera = (): boolean =>
  installed('mariadb-server galera-4', 'mariadbd', 'mariadb', 'mariadb-install-db', GALERA_PROVIDER)

export class GaleraCluster extends MariadbServers {
  #announces = true

  /** Unless they are told to, members announce no address for clients. */
  static async start(announces = true): Promise<GaleraCluster> {
    const cluster = new GaleraCluster()
    cluster.#announces = announces
    chmodSync(cluster.servers.file('wsrep_sst_position', HAND_OVER), 0o700)
    await cluster.install(3 * NUMBERS.length + 1)
    await cluster.#join(1)
    await cluster.sql(1, `${grantOfManual('CREATE USER quorate ')} ${SHOP}`)
    await cluster.shutDown(1)
    await cluster.copy()
    for (const n of NUMBERS) await cluster.#join(n)
    return cluster
  }

  /** m1 is a cluster of one node with a binary log, and m2 its asynchronous replica. */
  static async withReplica(): Promise<GaleraCluster> {
    const cluster = new GaleraCluster()
    await cluster.install(3 * NUMBERS.length)
    await cluster.copy()
    cluster.run(2, ['--server-id=2', '--log-bin=log', '--read-only'])
    await cluster.#join(1, '--server-id=1', '--log-bin=log', '--log-slave-updates')
    await cluster.sql(1, `${COPIER}; ${grantOfManual('CREATE USER quorate ')} ${grantOfManual('GRANT SLAVE')} ${SHOP}`)
    await cluster.untilStatus(2, 'Slaves_connected', '0')
    await cluster.connectTo(2, 1)
    await cluster.untilRow(2, "SELECT 1 FROM mysql.user WHERE user = 'app'")
    return cluster
  }

  async rejoin(n: number): Promise<void> {
    this.servers.restart(`m${n}`)
    await this.untilStatus(n, 'wsrep_local_state_comment', 'Synced')
  }

  /** Restarts m1 as a node that joins the others. At first it bootstraps a cluster at every start. */
  async endBootstrap(): Promise<void> {
    const others = [2, 3].map((n) => this.endpoint(NUMBERS.length + n))
    await this.restart(1, `--wsrep-cluster-address=gcomm://${others.join(',')}`)
    await this.untilStatus(1, 'wsrep_local_state_comment', 'Synced')
  }

  async addArbitrator(): Promise<void> {
    const listen = `gmcast.listen_addr=tcp://${this.endpoint(3 * NUMBERS.length + 1)}`
    this.servers.start('garbd', [
      'garbd',
      '--group=my_wsrep_cluster',
      `--address=gcomm://${this.endpoint(NUMBERS.length + 1)}`,
      `--options=${listen}`,
    ])
    await this.untilStatus(1, 'wsrep_cluster_size', '4')
  }

  setOption(n: number, option: string): Promise<string> {
    return this.sql(n, `SET GLOBAL wsrep_provider_options = '${option}'`)
  }

  /** Galera's own timers stay: with shorter ones, members fail to join. */
  async #join(n: number, ...options: string[]): Promise<void> {
    const groupAt = (each: number): string => this.endpoint(NUMBERS.length + each)
    const transferAt = this.endpoint(2 * NUMBERS.length + n)
    const providerOptions = `gmcast.listen_addr=tcp://${groupAt(n)};ist.recv_addr=${transferAt};gcache.size=4M`
    this.run(n, [
      ...galeraOptions(groupAt(n), NUMBERS.slice(0, n - 1).map(groupAt), providerOptions),
      `--wsrep-node-name=g${n}`,
      '--wsrep-sst-method=position',
      `--wsrep-sst-receive-address=${transferAt}`,
      ...(this.#announces ? [`--wsrep-node-incoming-address=${this.endpoint(n)}`] : []),
      ...options,
    ])
    await this.untilStatus(n, 'wsrep_local_state_comment', 'Synced')
  }
}
