/** Which servers can load each other's data. Pure. */
import type { Member, Sheet } from '#console/engines/readiness'
import type { Fields } from '../fields'
import { productOf, versionOf } from '../info'

/** The fact with the product and its minor release, such as "Redis 7.2". */
export const RELEASE = 'release'
/** Valkey continues this release of Redis. Later ones write formats that Valkey cannot read. */
const FORK = '7.2'
const BY_NUMBER = new Intl.Collator('en', { numeric: true })

export const noteRelease = (info: Fields, sheet: Sheet): void =>
  sheet.note(RELEASE, `${productOf(info)} ${versionOf(info).replace(/\.\d+$/, '')}`)

function releasesOf(member: Member): { product: string; number: string }[] {
  return [member, member.leader].flatMap((each) => {
    const [product, number] = each?.get(RELEASE)?.split(' ') ?? []
    return product && number ? { product, number } : []
  })
}

/** One of the member and its primary could not follow the other. */
export function hasPartedFormat(member: Member): boolean {
  const both = releasesOf(member)
  const isPastFork = both.some(({ product, number }) => product === 'Redis' && BY_NUMBER.compare(number, FORK) > 0)
  return isPastFork && both.some(({ product }) => product !== 'Redis')
}

export function isOlder(member: Member): boolean {
  const [own, primary] = releasesOf(member)
  return (
    own !== undefined &&
    primary !== undefined &&
    !hasPartedFormat(member) &&
    BY_NUMBER.compare(own.number, primary.number) < 0
  )
}
