/**
 * Reads roles, grants and tables from the system catalogs. `pg_get_expr`, `pg_get_indexdef` and the like would lock the
 * table that they describe, so no query calls them.
 */
import * as v from 'valibot'
import { isPlaceholder, redactSetting, t, TextError } from '#core/base'
import { digestOf, type Sheet } from '#console/engines/readiness'
import { ACCESS, CATALOG_LIMITS, listingOf, type CatalogObject, type Listing } from '#console/engines/readiness/catalog'
import { quoted } from '../connection'
import type { PostgresControl } from '../operations/control'
import { assignmentsWithheld } from '../withheld'

const LIMIT = `limit ${CATALOG_LIMITS.objects + 1}`
const ATTRIBUTES_MAX = 200
const CHECKSUMMED_MAX = 500_000
const USER_OBJECT = 'oid >= 16384'

const bounded = (query: string): string =>
  `set local lock_timeout = 200; set local statement_timeout = 3000;
  select to_json(t)::text from (${query}) t`
const objects = (query: string): string =>
  `array(select json_build_array(name, case when cardinality(attributes) > ${ATTRIBUTES_MAX}
    then array['checksum ' || (select sum(hashtext(a)) from unnest(attributes) a)]
    else array_remove(attributes, null) end) from (${query} ${LIMIT}) o(name, attributes))`
const grants = (acl: string, type: string, owner: string): string =>
  `array['owner ' || ${owner}::regrole] || array(select privilege_type || ' to ' ||
    case grantee when 0 then 'PUBLIC' else grantee::regrole::text end
    from aclexplode(nullif(coalesce(${acl}, acldefault('${type}', ${owner})), '{}'))
    where grantee <> ${owner} or privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE', 'USAGE', 'CONNECT'))`

const RELOAD_TIME = bounded(`select case when pg_conf_load_time() > pg_postmaster_start_time()
    then floor(extract(epoch from pg_conf_load_time())) else 0 end as reloaded`)
const SHARED = bounded(`select current_user as "user", current_database() as current,
  ${objects(`select 'role ' || rolname, array[case when rolcanlogin then 'LOGIN' end,
    case when rolsuper then 'SUPERUSER' end, case when rolinherit then 'INHERIT' end,
    case when rolreplication then 'REPLICATION' end, case when rolbypassrls then 'BYPASSRLS' end,
    case when rolcreatedb then 'CREATEDB' end, case when rolcreaterole then 'CREATEROLE' end,
    'CONNECTION LIMIT ' || nullif(rolconnlimit, -1), 'VALID UNTIL ' || (to_json(rolvaliduntil at time zone 'UTC') #>> '{}')]
    || array(select 'IN ROLE ' || roleid::regrole from pg_auth_members where member = r.oid)
    from pg_roles r where rolname !~ '^pg_' order by oid`)} as roles,
  ${objects(`select 'database ' || datname, array['CONNECTION LIMIT ' || nullif(datconnlimit, -1),
    case when datallowconn then 'ALLOW_CONNECTIONS' end] || ${grants('datacl', 'd', 'datdba')}
    from pg_database order by oid`)} as databases,
  ${objects(`select concat_ws(' ', 'SET for', 'role ' || nullif(setrole, 0)::regrole,
    (select 'database ' || datname from pg_database where oid = setdatabase)), ${assignmentsWithheld(`setconfig[1:${ATTRIBUTES_MAX}]`)}
    from pg_db_role_setting order by setdatabase, setrole`)} as settings,
  array(select json_build_array(datname, has_database_privilege(oid, 'connect')) from pg_database
    where datallowconn and not datistemplate and datconnlimit <> -2
    order by datname <> current_database(), oid limit ${CATALOG_LIMITS.databases + 1}) as connectable`)
/** Partitions come and go by schedule, so they are not listed. */
const CONTENTS = bounded(`select
  ${objects(`select 'schema ' || current_database() || '.' || nspname, ${grants('nspacl', 'n', 'nspowner')}
    from pg_namespace where nspname !~ '^pg_' order by oid`)} as schemas,
  ${objects(`select case relkind when 'S' then 'sequence ' when 'v' then 'view ' else 'table ' end
    || current_database() || '.' || c.oid::regclass,
    case relkind when 'S' then ${grants('relacl', 's', 'relowner')} else ${grants('relacl', 'r', 'relowner')} end
    || array[case when relrowsecurity then 'ROW LEVEL SECURITY' end, 'REPLICA IDENTITY ' || nullif(relreplident::text, 'd')]
    || array(select concat_ws(' ', 'column', attname, format_type(atttypid, atttypmod),
      case when attnotnull then 'NOT NULL' end, case when atthasdef then 'DEFAULT' end, attacl)
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped and relkind <> 'S')
    || array(select concat_ws(' ', case when not indisvalid then 'invalid' end, case when indisunique then 'unique' end,
      'index', indexrelid::regclass) from pg_index where indrelid = c.oid)
    || array(select 'constraint ' || conname from pg_constraint where conrelid = c.oid and contype in ('c', 'f', 'x'))
    || array(select 'trigger ' || tgname from pg_trigger where tgrelid = c.oid and not tgisinternal and tgenabled <> 'D')
    || array(select 'policy ' || polname from pg_policy where polrelid = c.oid)
    from (select * from pg_class where ${USER_OBJECT} and relkind in ('r', 'p', 'v', 'f', 'S')
      and relpersistence <> 't' and not relispartition order by oid ${LIMIT}) c order by c.oid`)} as tables,
  (select array[count(*) || ' relations', 'checksum ' || to_hex(coalesce(sum(hashtext(attributes)), 0) & 4294967295)]
    from (select concat(relname, relowner, relacl, relnatts, relchecks, relrowsecurity) as attributes from pg_class
      where ${USER_OBJECT} and relpersistence <> 't' and relnamespace <> 'pg_toast'::regnamespace
      limit ${CHECKSUMMED_MAX}) c having count(*) < ${CHECKSUMMED_MAX}) as totals`)

const objectsSchema = v.array(v.tuple([v.string(), v.array(v.string())]))
const sharedSchema = v.object({
  ...v.entriesFromList(['user', 'current'], v.string()),
  ...v.entriesFromList(['roles', 'databases', 'settings'], objectsSchema),
  connectable: v.array(v.tuple([v.string(), v.boolean()])),
})
const contentsSchema = v.object({
  schemas: objectsSchema,
  tables: objectsSchema,
  totals: v.nullable(v.array(v.string())),
})

const redactAssignment = (assignment: string): string =>
  assignment.replace(
    /^(.*?)=(.*)/s,
    (_, key: string, raw: string) => `${key}=${isPlaceholder(key) ? '?' : redactSetting(key, raw)}`,
  )

export function listSettings(objects: readonly CatalogObject[]): Listing {
  const hidden = objects.flatMap(([name, assignments]) =>
    assignments.flatMap((each) => {
      const attribute = redactAssignment(each)
      return attribute.endsWith('=?') ? { name, attribute, digest: digestOf(each) } : []
    }),
  )
  const redacted = objects.map(([name, assignments]): CatalogObject => [name, assignments.map(redactAssignment)])
  return { ...listingOf('access', redacted), hidden }
}

export async function readCatalog(control: PostgresControl, sheet: Sheet, isLeader: boolean): Promise<void> {
  const { reloaded } = await control.read(RELOAD_TIME, v.object({ reloaded: v.number() }))
  sheet.commands.set('reload', reloaded)
  const shared = isLeader && (await sheet.attempt({ ...ACCESS, grant: null }, () => control.read(SHARED, sharedSchema)))
  if (!shared) return
  sheet.catalog.set('roles', listingOf('access', shared.roles))
  sheet.catalog.set('databases', listingOf('access', shared.databases))
  sheet.catalog.set('role settings', listSettings(shared.settings))
  for (const [at, [name, mayConnect]] of shared.connectable.entries()) {
    const grant = mayConnect ? null : `GRANT CONNECT ON DATABASE ${quoted(name)} TO ${quoted(shared.user)};`
    await sheet.attempt({ code: `schema.${name}`, title: t`Schema of ${name}`, grant }, async () => {
      if (at >= CATALOG_LIMITS.databases)
        throw new TextError(t`Only the first ${CATALOG_LIMITS.databases} databases are read.`)
      if (!mayConnect) throw new TextError(t`The login is not allowed to read ${name}.`)
      const { schemas, tables, totals } = await (name === shared.current
        ? control.read(CONTENTS, contentsSchema)
        : control.readIn(name, CONTENTS, contentsSchema))
      const listing = listingOf('schema', tables)
      sheet.catalog.set(`schemas in ${name}`, listingOf('access', schemas))
      sheet.catalog.set(`tables in ${name}`, listing)
      if (listing.isTruncated && totals)
        sheet.catalog.set(`totals of ${name}`, listingOf('schema', [[`pg_class in ${name}`, totals]]))
    })
  }
}
