/** Three members of MariaDB with Galera on loopback. They begin with copies of one data folder, so none needs a full state transfer. */
import { chmodSync, existsSync } from 'node:fs'
import { until } from '../../support/until'
import { commandsOfReadme, MariadbServers, NUMBERS } from './mariadb'
import { installed, PATIENCE_MS } from './servers'

const PROVIDER = '/usr/lib/galera/libgalera_smm.so'

/** Before an incremental transfer, Galera runs a script that only hands the position over. That of rsync takes seconds for it. */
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

export const hasGalera = (): boolean => installed('mariadb-server galera-4', 'mariadbd', 'mariadb', 'mariadb-install-db', PROVIDER)

export class GaleraCluster extends MariadbServers {
  #announces = true

  /** Unless they are told to, members announce no address for clients. */
  static async start(announces = true): Promise<GaleraCluster> {
    const cluster = new GaleraCluster()
    cluster.#announces = announces
    chmodSync(cluster.servers.file('wsrep_sst_position', HAND_OVER), 0o700)
    await cluster.install(3 * NUMBERS.length)
    await cluster.#join(1)
    await cluster.sql(1, `${commandsOfReadme('CREATE USER')} CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT)`)
    await cluster.shutDown(1)
    await cluster.copy()
    for (const n of NUMBERS) await cluster.#join(n)
    return cluster
  }

  /** The member leaves the view in order. */
  async shutDown(n: number): Promise<void> {
    await this.sql(n, 'SHUTDOWN')
    await until(`m${n} to end`, PATIENCE_MS, () => !existsSync(`${this.servers.directory}/m${n}.sock`) && this.servers.logOf(`m${n}`).trimEnd().endsWith('Shutdown complete'))
  }

  /** Galera's own timers stay: with shorter ones, members fail to join. */
  async #join(n: number): Promise<void> {
    const groupAt = (each: number): string => this.endpoint(NUMBERS.length + each)
    const transferAt = this.endpoint(2 * NUMBERS.length + n)
    this.run(n, [
      '--wsrep-on', `--wsrep-provider=${PROVIDER}`, '--binlog-format=ROW', `--wsrep-node-name=g${n}`, `--wsrep-node-address=${groupAt(n)}`,
      '--wsrep-sst-method=position', `--wsrep-sst-receive-address=${transferAt}`, `--wsrep-cluster-address=gcomm://${NUMBERS.slice(0, n - 1).map(groupAt).join(',')}`,
      `--wsrep-provider-options=gmcast.listen_addr=tcp://${groupAt(n)};ist.recv_addr=${transferAt};gcache.size=4M`,
      ...(this.#announces ? [`--wsrep-node-incoming-address=${this.endpoint(n)}`] : []),
    ])
    await this.untilStatus(n, 'wsrep_local_state_comment', 'Synced')
  }
}
