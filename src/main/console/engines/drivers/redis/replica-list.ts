import { MEMBERS_MAX } from '../../limits'
import { addressOf, numberedFields, parseFields, type Fields } from './fields'

/** Returns the replicas connected to a server. Tools that only copy its data report no port, and are omitted. */
export function replicasOf(info: Fields): { readonly address: string; readonly fields: Fields }[] {
  return numberedFields(info, 'slave')
    .slice(0, MEMBERS_MAX)
    .flatMap((text) => {
      const fields = parseFields(text, ',', '=')
      const address = addressOf(fields.get('ip'), fields.get('port'))
      return address === null ? [] : [{ address, fields }]
    })
}
