import { test } from 'vitest'
import { canRunDocker, kafkaStack } from '#test/bed/docker'
import { LONG, Story } from './story'

test.runIf(canRunDocker())('Kafka with two listeners has one member for each service', LONG, async (context) => {
  const story = await Story.begin(context, 'kafka', 'desktop', kafkaStack())
  const { moment, derivation } = await story.view()
  context
    .expect(moment.expected.map(({ endpoint }) => endpoint.split(':')[0]).sort())
    .toEqual(story.project.stack.members)
  context.expect(derivation.margin.canLose).toBe(1)
  await story.kill('kafka-2')
})

test.runIf(canRunDocker())('brokers whose process is not java are found by their greeting', LONG, async (context) => {
  const stack = kafkaStack()
  for (const { environment = {} } of Object.values(stack.services)) environment['NATIVE'] = 'yes'
  const story = await Story.begin(context, 'kafka-native', 'desktop', stack)
  context.expect(await story.project.docker('exec', 'kafka-1', 'cat /proc/1/comm')).toBe('kafka.Kafka')
})
