# shellcheck shell=dash
# The class archive of gq and gq-admin, which more than halves their CPU time (JEP 514, and JEP 350 before JDK 25). To be sourced after
# gq_find_java has run.

# gq_archive_name <directory of the jars>: sets "archive_name". It depends on the path, size and time of the JVM and of every jar,
# because an archive fits only those, and an upgrade can install files that are older than the archive.
gq_archive_name() {
  set -- "$JAVA" "$1"/gq-cli-*.jar "$1"/lib/*.jar
  local files
  files=$(stat -L -c '%n %s %Y' "$@" 2> /dev/null) || [ -n "$files" ] || files=$(stat -L -f '%N %z %m' "$@" 2> /dev/null) || true # GNU, or BSD
  archive_name=$(printf %s "$files" | cksum)
  archive_name=gq-cli-$JAVA_MAJOR-${archive_name%% *}
  if [ "$JAVA_MAJOR" -ge 25 ]; then archive_name=$archive_name.aot; else archive_name=$archive_name.jsa; fi
}

# gq_create_archive <installation> <file>: the file appears complete or not at all. Its work directory is a lock, and remains after a
# failure, so that there is at most one attempt per hour.
gq_create_archive() {
  local work="$2.work" option=-XX:ArchiveClassesAtExit
  case $2 in *.aot) option=-XX:AOTCacheOutput ;; esac
  if [ -n "$(find "$work" -prune -mmin +60)" ]; then rm -rf "$work"; fi
  mkdir "$work" || return 1
  if [ ! -e "$2" ]; then
    if ! JVM_RECORDING="$option=$work/$$" GQ_JAVA_OPTS=-Dgq.training=true nice "$1/bin/gq-admin" || [ ! -s "$work/$$" ]; then
      rm -f "$work/$$"*
      return 1
    fi
    mv -f "$work/$$" "$2"
  fi
  rm -rf "$work"
} < /dev/null > /dev/null 2>&1

# gq_user_cache: sets "user_cache" to the user's cache directory for gq, and fails unless the user owns it. An archive is code, and
# sudo can keep another user's HOME.
gq_user_cache() {
  local parent="${XDG_CACHE_HOME:-${HOME:-}/.cache}"
  user_cache=$parent/gq
  case $parent in
    /.cache | /var/lib/gq/* | [!/]*) return 1 ;; # no home, a broker's data directory, or a relative path
  esac
  if [ ! -e "$user_cache" ] && { [ -O "$parent" ] || { [ ! -e "$parent" ] && [ -O "${parent%/*}" ]; }; }; then
    (umask 077 && mkdir -p "$user_cache") 2> /dev/null
  fi
  [ -O "$user_cache" ]
}

# gq_find_archive <installation> <directory of the jars>: sets "archive" to the one beside the jars or in the user's cache, or fails.
# A package that has none creates it in the background, for later commands. A clone does not, because each build would need another.
gq_find_archive() {
  gq_archive_name "$2"
  archive=$2/$archive_name
  if [ -s "$archive" ]; then return 0; fi
  [ -d "$1/lib" ] && gq_user_cache || return 1
  archive=$user_cache/$archive_name
  if [ -s "$archive" ] && [ -O "$archive" ]; then return 0; fi
  [ -w "$user_cache" ] || return 1
  (
    # A caller that waits for the end of a pipe, or for a lock, must not wait for this.
    exec < /dev/null > /dev/null 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
    trap '' HUP
    cd / || exit
    {
      # Several installations or machines can share the cache, so only their age shows which archives are obsolete.
      find "$user_cache/." -maxdepth 1 -name 'gq-cli-*' -mtime +30 -exec rm -rf {} +
      gq_create_archive "$1" "$archive"
    } &
  )
  return 1
}
