import * as v from 'valibot'
import { expect, it } from 'vitest'
import { ok } from '#core/base'
import { ANY_REQUEST } from '#main/config/fields'
import type { Clusters } from '../../platform/resources'
import { serviceResource, withStoredQueries } from './resource'

const parse = (json: string) => v.parse(serviceResource.schema(ANY_REQUEST), JSON.parse(json))

it('hides the query of a check, and keeps it only for the same URL', () => {
  const instances = [
    { address: 'a:1', check: 'http://a/health?key=secret' },
    { address: 'b:1' },
    { address: 'c:1', ttl: '30s' },
  ]
  const service = parse(JSON.stringify({ name: 'web', instances }))
  const shown = JSON.stringify(serviceResource.specOf(service, {} as Clusters))
  expect(shown).not.toContain('secret')
  expect(withStoredQueries(parse(shown), service)).toEqual(ok(service))
  expect(withStoredQueries(parse(shown.replace('//a/', '//other/')), service).ok).toBe(false)
})
