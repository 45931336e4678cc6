import { errorBody } from './message'
import type { OpenWorkload } from './workload'

export const openEcho: OpenWorkload = () => ({
  request: (body, respond) => {
    if (body.type !== 'echo') return false
    const { echo } = body
    respond(
      echo === undefined ? errorBody('malformedRequest', 'echo has nothing to say back.') : { type: 'echo_ok', echo },
    )
    return true
  },
  receive: () => undefined,
  stop: () => undefined,
})
