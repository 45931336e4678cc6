/** Where a member runs. */

/** The kinds of failure domain, smallest first. */
export const DOMAIN_LEVELS = ['host', 'rack', 'zone', 'region'] as const
export type DomainLevel = (typeof DOMAIN_LEVELS)[number]

/** The failure domains of a member. A name means the same domain in every cluster. An omitted level is unknown. */
export type MemberLocation = { readonly [Level in DomainLevel]?: string }

/** The longest DNS name. */
export const DOMAIN_CHARACTERS_MAX = 253
