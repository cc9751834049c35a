/** The object stores of backups and tiered topics: a directory and S3. Only an S3 location loads the AWS SDK. */
@NullMarked
package io.gq.objects;

import org.jspecify.annotations.NullMarked;
