// Enqueues a job from CommonJS, and never closes its queue.

import gq = require('gq-jobs');

new gq.Queue(process.argv[2]).enqueue('greet', 'ada', { id: 'from-commonjs' }).then((job) => console.log(job.id));
