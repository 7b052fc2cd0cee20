<?xml version="1.0" encoding="UTF-8"?>
<!-- Turns each entry of library-floor.xml into a Maven Enforcer rule. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:template match="/floor">
    <enforcer>
      <rules>
        <xsl:for-each select="library">
          <bannedDependencies>
            <message>
              <xsl:value-of select="concat(@name, ' below ', @lowest, ' is refused (.mvn/library-floor.xml): ', @why)"/>
            </message>
            <excludes>
              <exclude><xsl:value-of select="concat(@name, ':(,', @lowest, ')')"/></exclude>
            </excludes>
            <xsl:if test="@but">
              <includes>
                <include><xsl:value-of select="@but"/></include>
              </includes>
            </xsl:if>
          </bannedDependencies>
        </xsl:for-each>
      </rules>
    </enforcer>
  </xsl:template>
</xsl:stylesheet>
