/** What a Patroni's file says about the cluster that it would join. No secret leaves its host. */
import * as v from 'valibot'
import { remedy, t } from '#core/base'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { OperationError, type Context, type Reason } from '#console/operations/verb'
import { JUDGED_SETTINGS } from '#console/engines/drivers/postgres/operations/add/foreseen'

const text = v.pipe(v.string(), v.maxLength(4_096))
const schema = v.object({
  scope: text,
  name: text,
  namespace: text,
  /** The section that configures the store, such as etcd3. */
  store: text,
  storeHosts: v.pipe(v.array(text), v.maxLength(64)),
  api: text,
  database: text,
  dataDir: text,
  binDir: text,
  /** Those of `JUDGED_SETTINGS` that it has. */
  settings: v.record(text, text),
  /** Null without postgresql.pg_hba. An option can hold a password, and is left out. */
  rules: v.nullable(v.array(text)),
  isExcluded: v.boolean(),
})
export type Configuration = v.InferOutput<typeof schema>

const READ = `import json, re, sys, yaml
own = yaml.safe_load(sys.stdin); pg, api = own.get("postgresql") or {}, own.get("restapi") or {}
store = next((name for name in "etcd3 etcd consul zookeeper exhibitor kubernetes raft".split() if name in own), "")
found = [(own.get(store) or {}).get(key) for key in "hosts host url proxy srv partner_addrs self_addr".split()]
hosts = [host for each in found if each for host in (each if isinstance(each, list) else str(each).split(","))]
fields = dict(scope=own.get("scope"), name=own.get("name"), store=store, api=api.get("listen"), database=pg.get("listen"),
  namespace=str(own.get("namespace") or "service").strip("/"), dataDir=pg.get("data_dir"), binDir=pg.get("bin_dir"))
given, tags, hba = pg.get("parameters") or {}, own.get("tags") or {}, pg.get("pg_hba")
spelled = lambda value: {"true": "on", "false": "off"}.get(str(value).lower(), str(value).lower())
print("configuration=" + json.dumps(dict({key: str(value or "") for key, value in fields.items()},
  settings={name: spelled(given[name]) for name in ${JSON.stringify(JUDGED_SETTINGS)} if name in given},
  rules=[*filter(None, (" ".join(re.sub(r"#.*|\\S*=.*", "", str(line)).split()) for line in hba))] if hba else None,
  isExcluded=bool(tags.get("nofailover", str(tags.get("failover_priority")) == "0")),
  storeHosts=[re.sub(r"^(\\w+://)?(.*@)?", "", str(host).strip()) for host in hosts])))`

/** Null if the file cannot be read or parsed. */
export async function readConfiguration(
  context: Pick<Context<unknown>, 'shell'>,
  memberId: string,
  file: string,
): Promise<Configuration | null> {
  const script = `exec 2>/dev/null; cd /\n${PRIVILEGES}
for python in python3 "$(sed -n '1s/^#!//p' "$(command -v patroni)")"; do
  as_reader ${shellQuote(file)} cat ${shellQuote(file)} | $python -c ${shellQuote(READ)} && break
done`
  const [, found] = /^configuration=(\{.*\})$/m.exec((await context.shell(memberId, script)).output) ?? []
  return found === undefined ? null : v.parse(schema, JSON.parse(found))
}

export const portOf = (listen: string, usual: number): number => Number(/:(\d+)$/.exec(listen)?.[1] ?? usual)

export const SAME_STORE = 'same-store'

/** In another store or namespace, Patroni finds no cluster, and bootstraps one. Throws where that cannot be told. */
export function whyOtherStore(own: Configuration, model: Configuration | null): Reason | null {
  const describe = ({ store, storeHosts, namespace }: Configuration): string =>
    `${store} ${storeHosts.join()} /${namespace}`
  const waiver = t`If it is the same store, confirm that with ${remedy.flag('--waive', SAME_STORE)}.`
  if (model === null)
    throw new OperationError({
      message: t`No member’s configuration file could be read, to compare the stores.`,
      advice: waiver,
    })
  const message = t`The new member’s store is ${describe(own)}, but the cluster’s is ${describe(model)}.`
  if (own.store !== model.store || own.namespace !== model.namespace)
    return { message, advice: t`Correct its configuration, or Patroni would bootstrap a second cluster.` }
  if (own.storeHosts.some((host) => model.storeHosts.includes(host))) return null
  throw new OperationError({ message, advice: waiver })
}
