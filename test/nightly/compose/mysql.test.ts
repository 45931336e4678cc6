import { test } from 'vitest'
import { canRunDocker } from '#test/bed/docker'
import { failOverAndBack } from './sql-story'
import { LONG } from './story'

test.runIf(canRunDocker())('MySQL: a rebuild saves the lost writes, and survives new containers', LONG, (context) =>
  failOverAndBack(context, 'mysql', /clone/),
)
