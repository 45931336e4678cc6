import { ENGLISH_MESSAGES } from '../../../../../core/observe'
import { CONSOLE_MESSAGES } from '../../../../../contract/console-messages'
import { ENGLISH_UI_MESSAGES } from '../../../ui'
import alerting from './alerting'
import attach from './attach'
import conflicts from './conflicts'
import failures from './failures'
import groups from './groups'
import hosts from './hosts'
import incidents from './incidents'
import many from './many'
import member from './member'
import cockpit from './cockpit'
import compare from './compare'
import options from './options'
import pages from './pages'
import routes from './routes'
import probe from './probe'
import prometheus from './prometheus'
import screens from './screens'
import shards from './shards'
import shell from './shell'
import stack from './stack'
import standbys from './standbys'
import simulator from './simulator'
import vitals from './vitals'

export default {
  ui: ENGLISH_UI_MESSAGES,
  shell,
  ...screens,
  ...pages,
  ...routes,
  ...alerting,
  ...options,
  ...cockpit,
  ...probe,
  ...prometheus,
  ...member,
  ...hosts,
  ...incidents,
  ...simulator,
  ...compare,
  ...vitals,
  ...shards,
  ...stack,
  attach,
  conflicts,
  failures,
  groups,
  many,
  standbys,
  sentences: { ...ENGLISH_MESSAGES, ...CONSOLE_MESSAGES },
}
